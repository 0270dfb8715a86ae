internal import JSON
internal import Link
internal import Policy

/// Starts, pauses and undoes rollouts: by an operator's command, or because the policy file or the
/// provisioner names another version.
extension ScalerMachine {
    /// - Parameter parameters: `action`, absent for the status; for a start `version`, `strategy`
    ///   and `by`.
    /// - Parameter refusal: returns why the provisioner can't launch a version.
    mutating func answerRollout(_ parameters: [String: String], refusal: (String) -> String?)
        -> NodeAnswer
    {
        guard let action = parameters["action"] else { return .object(rolloutJSON) }
        guard isActing else { return .refused(.unavailable, "this scaler is not the acting one") }
        guard policy.mode == .act else {
            return .refused(
                .conflict, "the scaler's mode is \(policy.mode.rawValue): it changes no server")
        }
        switch action {
        case "start": return startRollout(parameters, refusal)
        case "pause", "resume": return setRolloutPaused(action == "pause")
        case "undo": return undoRollout()
        default: return .refused(.invalid, "the action must be start, pause, resume or undo")
        }
    }

    private var rolloutJSON: JSONValue {
        let unmanaged = members.values.filter {
            $0.state.isPresent && index(of: InstanceID($0.name)) == nil
        }
        let names = JSONValue.array(unmanaged.map(\.name).sorted().map(JSONValue.string))
        return [
            "version": .text(state.rollouts.version),
            "strategy": .string(rolloutPolicy.strategy.rawValue),
            "rollout": rolloutStatus?.json.adding([("unmanaged", names)]) ?? .null,
        ]
    }

    private func confirm(_ text: String) -> NodeAnswer {
        .object(["done": .string(text), "id": .count(state.rollouts.latest?.order.id)])
    }

    private mutating func startRollout(
        _ parameters: [String: String], _ refusal: (String) -> String?
    ) -> NodeAnswer {
        guard let version = parameters["version"], RolloutPolicy.isVersion(version) else {
            return .refused(.invalid, "a rollout needs \(RolloutPolicy.versionForm)")
        }
        let name = parameters["strategy"] ?? rolloutPolicy.strategy.rawValue
        guard let strategy = RolloutPolicy.Strategy(rawValue: name) else {
            return .refused(.invalid, "the strategy must be rolling, canary or blue-green")
        }
        if let reason = refusal(version) { return .refused(.unsupported, reason) }
        if state.rollouts.active?.phase == .rollingBack, engine.state.failures > 0 {
            // The old version does not start any more, so this rollback might never end.
            state.rollouts.latest?.phase = .rolledBack
        } else if let running = state.rollouts.active, running.phase != .holding {
            return .refused(
                .conflict,
                "the rollout of \(running.order.version) has not ended: wait for it, or undo it")
        } else if !stayingInstances.isEmpty, isEverywhere(version) {
            return .refused(.conflict, "all launched servers already run \(version)")
        }
        begin(version, strategy, by: parameters["by"].map(Instance.bounded))
        return confirm("the \(name) release of \(version) has started")
    }

    private mutating func setRolloutPaused(_ isPaused: Bool) -> NodeAnswer {
        guard var rollout = state.rollouts.active, rollout.phase.movesForward else {
            return .refused(.conflict, "no rollout is moving forward")
        }
        if rollout.isPaused != isPaused {
            if rollout.failure != nil {
                (rollout.failure, rollout.losses) = (nil, Rollout.Losses())
                monitor.discardFindings()
            }
            rollout.isPaused = isPaused
            publish(rollout)
        }
        return confirm(
            "the rollout of \(rollout.order.version) \(isPaused ? "is paused" : "continues")")
    }

    private mutating func undoRollout() -> NodeAnswer {
        guard let rollout = state.rollouts.latest, rollout.phase != .rolledBack else {
            return .refused(.conflict, "there is no rollout to undo")
        }
        if rollout.phase == .completed {
            guard state.rollouts.version == rollout.order.version else {
                return .refused(.conflict, "the version has changed since the last rollout")
            }
            // Includes the servers that were launched since.
            for index in state.instances.indices where !state.instances[index].isRetired {
                state.instances[index].rollout = rollout.order.id
            }
        }
        if rollout.phase != .rollingBack { move(rollout, to: .rollingBack) }
        return confirm("\(rollout.order.version) is being rolled back")
    }

    // MARK: Changed versions

    /// Starts a rollout if the policy file names another version than before, or else the
    /// provisioner does.
    mutating func followNamedVersion() {
        let (record, file) = (state.rollouts, policy.rollout?.version)
        let standard = monitor.defaultVersion ?? record.defaultVersion
        guard file != record.fileVersion || standard != record.defaultVersion else { return }
        let isNewDefault = record.defaultVersion != nil && standard != record.defaultVersion
        if let file {
            guard file == record.fileVersion || follow(file, by: "the policy file") else { return }
        } else if isNewDefault, let standard {
            if policy.rollout != nil, RolloutPolicy.isVersion(standard) {
                guard follow(standard, by: "the provisioner") else { return }
            } else {
                guard record.active == nil else { return }
                state.rollouts.version = nil
            }
        }
        (state.rollouts.fileVersion, state.rollouts.defaultVersion) = (file, standard)
        output.mustShare = true
    }

    /// - Returns: false if the version has to wait.
    private mutating func follow(_ version: String, by source: String) -> Bool {
        let running = state.rollouts.active
        if running == nil, isEverywhere(version) {
            state.rollouts.version = version
            return true
        }
        guard policy.mode == .act else {
            if monitor.skippedVersion != version {
                output.effects.append(.rollout(.skipped(version: version)))
            }
            monitor.skippedVersion = version
            return false
        }
        if let running {
            guard running.phase.movesForward else { return false }
            if running.order.version == version { return true }
            guard running.phase == .holding, running.order.from != version else {
                move(running, to: .rollingBack)
                return false
            }
        }
        begin(version, rolloutPolicy.strategy, by: source)
        return true
    }

    // MARK: The start

    /// The servers that are ready or starting, without the old set of a blue-green release that has
    /// passed.
    private var stayingInstances: [Instance] {
        state.instances.filter {
            $0.isPlanned && !$0.isRetired && state.rollouts.active?.isNew($0) != false
        }
    }

    private func isEverywhere(_ version: String) -> Bool {
        stayingInstances.allSatisfy { $0.release ?? $0.version == version }
    }

    private mutating func begin(_ version: String, _ strategy: RolloutPolicy.Strategy, by: String?)
    {
        let baseline = monitor.comparison.old + monitor.comparison.new
        if let holding = state.rollouts.active { move(holding, to: .completed) }
        let order = Rollout.Order(
            id: (state.rollouts.latest?.order.id ?? 0) + 1, version: version,
            from: commonestVersion(except: version), strategy: strategy, by: by, at: now)
        for (index, instance) in state.instances.enumerated() {
            let isNew = instance.release ?? instance.version == version
            state.instances[index].rollout = isNew ? order.id : nil
            // The `badRelease` guard rests during a rollout.
            weigh(instance.id, 1)
        }
        state.rollouts.version = order.from
        monitor.discardFindings()
        output.counters.rolloutsStarted += 1
        publish(Rollout(order, baseline: baseline))
    }

    /// The version that most servers run, by a name that the provisioner can launch.
    private func commonestVersion(except version: String) -> String? {
        let names = stayingInstances.filter { $0.phase == .ready && !isBad($0.version) }
            .compactMap { $0.release ?? (settings.choosesVersion ? $0.version : nil) }
        let counts = Dictionary(names.map { ($0, 1) }, uniquingKeysWith: +)
        let ranked: [String?] = counts.sorted { ($0.value, $0.key) > ($1.value, $1.key) }.map(\.key)
        return (ranked + [state.rollouts.version, state.rollouts.defaultVersion])
            .compactMap { $0 }.first { $0 != version }
    }
}
