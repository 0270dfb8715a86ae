internal import ClusterModel
internal import Core

/// Decides which change a node wants to make: what it brings, what its files' edits ask for, or what an operator's
/// command does. It also keeps the node's baseline.
struct Editor: Sendable {
    /// The result of comparing the files with a version.
    struct Plan {
        var intent: Intent?
        var answer: ConfigurationEffect?
    }

    private struct Command {
        let command: ConfigurationCommand
        let deadline: Instant
        /// The IDs of the drafts that were made for it.
        var drafts: [UInt64] = []
    }

    private let name: String
    private let role: NodeRole
    private let rules: any ConfigurationRules
    private(set) var memory: NodeMemory
    private(set) var files: LocalFiles
    private var command: Command?
    /// The problems that the latest plan has found.
    private(set) var problems: [ConfigurationProblem] = []
    /// The valid edits that wait for a view.
    private(set) var pending: [SettingKey] = []
    private var turns = Turns()
    /// The version for which the node has last given up its baseline.
    private var forgottenFor: ConfigurationStamp?

    private static let commandTimeMax = Duration.seconds(8)

    init(
        name: String, role: NodeRole, rules: any ConfigurationRules, memory: NodeMemory,
        files: LocalFiles
    ) {
        self.name = name
        self.role = role
        self.rules = rules
        self.memory = memory
        self.files = files
        read(files)
    }

    /// Whether the node has compared its files with the cluster's, and has no other values of its own.
    var isAdmitted: Bool {
        let compared = Part.all.filter(files.states).allSatisfy(memory.baseline.parts.contains)
        return role.isFurther || compared
    }

    var refused: [SettingKey] {
        problems.filter { if case .refused = $0 { true } else { false } }.flatMap(\.keys)
    }

    var isEditing: Bool { !pending.isEmpty }
    var isWaiting: Bool { command != nil || turns.isWaiting }
    var isPushing: Bool { if case .push = command?.command { true } else { false } }

    // MARK: Events

    mutating func read(_ new: LocalFiles) {
        files = new
        if !role.isFurther { memory.baseline.notice(files) }
    }

    /// Without the cluster's version, no edit can be judged, and all wait.
    mutating func waitForVersion() {
        pending = memory.baseline.edits.keys.sorted { $0.rawValue < $1.rawValue }
        problems = problems.filter { if case .disputed = $0 { true } else { false } }
    }

    /// The node's files are not older than the cluster's version if that has another history.
    mutating func forgetFormerCluster(before stamp: ConfigurationStamp) {
        guard exchange(&forgottenFor, with: stamp) != stamp else { return }
        memory = NodeMemory()
    }

    mutating func addLegacy(_ followed: ClusterValues, beside version: ConfigurationVersion?) {
        for part in Part.all where version?.parts.contains(part) != true {
            memory.baseline.admit(part, with: files)
            // A later report of the older members tells only some values, so it removes none.
            let own =
                memory.legacy.parts.contains(part)
                ? memory.legacy.values[part]
                : role.uses(part) ? memory.baseline.values[part] : ClusterValues()
            guard role.uses(part) && files.states(part) || !followed[part].isEmpty else { continue }
            memory.legacy.add(part, own: own, followed: followed[part])
        }
    }

    mutating func confirmOriginal() { memory.restoration = .confirmed }

    mutating func dropKeptValues() { memory.legacy.dropKept() }

    /// Returns false if another command is under way.
    mutating func begin(_ new: ConfigurationCommand, now: Instant) -> Bool {
        guard command == nil else { return false }
        command = Command(command: new, deadline: now + Self.commandTimeMax)
        return true
    }

    mutating func expireCommand(
        _ obstacle: ConfigurationProblem.Obstacle, isRequested: Bool, now: Instant
    ) -> ConfigurationEffect? {
        guard let deadline = command?.deadline, deadline <= now else { return nil }
        command = nil
        return .answer(.failure(.timedOut(obstacle, mayFollow: isRequested)))
    }

    mutating func proposalEnded(now: Instant, using generator: inout some RandomNumberGenerator) {
        turns.postponeRecording(now: now, using: &generator)
    }

    // MARK: Planning

    /// - Parameter isNamed: whether the view names this version. Otherwise a draft must name it anew.
    mutating func plan(
        after version: ConfigurationVersion, isNamed: Bool, in cluster: Surroundings,
        contents: [ContentDigest: [UInt8]], now: Instant
    ) -> Plan {
        let judge = VersionJudge(rules: rules, contents: contents)
        memory.legacy.update(for: version, role: role)
        turns.update(in: cluster, now: now)
        problems = []
        pending = []
        var plan = Plan()
        if !role.isFurther {
            catchUp(with: version)
            plan.intent = compareFiles(with: version, in: cluster, judge: judge, now: now)
        }
        if command != nil { planCommand(after: version, isNamed: isNamed, judge: judge, in: &plan) }
        let baseline = baselineToRecord(after: plan.intent, in: version, cluster: cluster)
        let isRecorded =
            baseline.map { version.baselines[name]?.hasSameFiles(as: $0) == true } ?? true
        let lineage = cluster.view.map { version.nextLineage(in: $0, after: memory.restoration) }
        let isConfirming =
            memory.restoration == .confirmed && cluster.view.map(version.belongs) == false
        if isNamed && !isConfirming || !cluster.olderNodes.isEmpty { memory.restoration = nil }
        let mustName = (!isNamed || isConfirming) && version.revision > 0 && !role.isFurther
        if plan.intent == nil, mustName || !isRecorded && turns.mayRecord(now: now) {
            plan.intent = Intent(cause: .recording, values: version.values)
        }
        plan.intent?.baseline = baseline
        plan.intent?.lineage = lineage ?? version.lineage
        return plan
    }

    /// Learns from a version what became of this node's earlier edits.
    private mutating func catchUp(with version: ConfigurationVersion) {
        if memory.baseline.parts.isEmpty, !role.hasDisk, let recorded = version.baselines[name] {
            memory.baseline = recorded
            memory.baseline.notice(files)
        }
        for proposed in memory.proposed where proposed.revision <= version.revision {
            guard let number = proposed.number(in: version) else { continue }
            var former = LocalFiles()
            former.values = proposed.values
            for key in proposed.keys { memory.baseline.admit(key.part, with: former) }
            // The files may have changed again, or changed back. That edit follows this node's own.
            memory.baseline.settle(proposed.keys, with: proposed.values)
            memory.baseline.number = number
            memory.baseline.notice(files)
        }
        memory.proposed.removeAll { $0.revision <= version.revision }
        memory.baseline.number = version.number
    }

    private mutating func compareFiles(
        with version: ConfigurationVersion, in cluster: Surroundings, judge: VersionJudge,
        now: Instant
    ) -> Intent? {
        var turns = turns
        defer { self.turns = turns }
        let introduction = Introduction(version, files: files, memory: memory, role: role) {
            turns.mayClaim($0, hasOwnValues: $1, in: cluster, now: now)
        }
        let brought = introduction.values.keys(differingFrom: version.values)
        if !introduction.disputed.isEmpty { problems.append(.disputed(introduction.disputed)) }
        if !memory.legacy.kept.isEmpty { problems.append(.kept(memory.legacy.kept.keys)) }
        var bringing: Intent?
        if !brought.isEmpty, let mistake = judge.mistake(in: introduction.values, changed: []) {
            problems.append(.refused(brought, reason: mistake))
        } else if !brought.isEmpty || !introduction.claims.isEmpty {
            bringing = Intent(
                cause: .bringing(claims: introduction.claims), values: introduction.values)
        } else if introduction.disputed.isEmpty, !turns.isPostponing {
            for part in Part.all { memory.baseline.admit(part, with: files) }
        }
        // An edit is a change of the cluster's values, so it waits until the cluster has its part.
        guard bringing == nil, !turns.isPostponing else {
            pending = memory.baseline.edits.keys.sorted { $0.rawValue < $1.rawValue }
            return bringing
        }
        let edits = Edits(
            version, files: files, baseline: memory.baseline, role: role, judge: judge)
        memory.baseline.settle(edits.settled, with: files.values)
        problems += edits.problems
        pending = edits.accepted
        return pending.isEmpty ? nil : Intent(cause: .editing(pending), values: edits.values)
    }

    private mutating func planCommand(
        after version: ConfigurationVersion, isNamed: Bool, judge: VersionJudge, in plan: inout Plan
    ) {
        guard let running = command else { return }
        var outcome = version.changes.first { running.drafts.contains($0.id) }
            .map { ConfigurationCommand.Outcome(number: $0.number, keys: $0.keys) }
        do throws(ConfigurationCommand.Refusal) {
            if outcome == nil {
                let values = try running.command.values(
                    after: version, files: files, undecided: problems.flatMap(\.undecided),
                    judge: judge)
                guard values.keys(differingFrom: version.values).isEmpty else {
                    plan.intent = Intent(cause: .command, values: values)
                    return
                }
                guard isNamed else { return }
                outcome = .init(number: version.number, keys: [])
            }
            plan.answer = outcome.map { .answer(.success($0)) }
        } catch { plan.answer = .answer(.failure(error)) }
        command = nil
    }

    /// The baseline that the cluster must keep once the intent is in force; nil if it keeps none for this node.
    private func baselineToRecord(
        after intent: Intent?, in version: ConfigurationVersion, cluster: Surroundings
    ) -> Baseline? {
        let present = version.baselines.keys.count { other in
            cluster.peers.contains { $0.name == other }
        }
        guard !role.hasDisk, !role.isFurther, !memory.baseline.parts.isEmpty,
            present < ConfigurationVersion.baselinesMax
        else { return nil }
        var baseline = memory.baseline
        if case .editing(let keys) = intent?.cause { baseline.settle(keys, with: files.values) }
        return baseline.recorded(in: 0)
    }

    // MARK: Drafting

    mutating func draft(
        _ intent: Intent, after version: ConfigurationVersion, in cluster: Surroundings,
        at time: Int64, using generator: inout some RandomNumberGenerator
    ) -> ConfigurationVersion {
        let id = generator.next()
        var draft = version
        if draft.origin == 0 { draft.origin = id | 1 }
        draft.revision += 1
        draft.lineage = intent.lineage
        var isEdit = true
        switch intent.cause {
        case .bringing(let claims):
            draft.parts += claims
            isEdit = false
            let keys = intent.values.keys(differingFrom: version.values)
                .filter { !memory.baseline.parts.contains($0.part) && files.states($0.part) }
            let values = files.values.filter { entry in keys.contains { $0.part == entry.key.part }
            }
            guard !keys.isEmpty else { break }
            memory.proposed.append(
                .init(id: id, revision: draft.revision, keys: keys, values: values))
        case .editing(let keys):
            let values = files.values.filter { keys.contains($0.key) }
            memory.proposed.append(
                .init(id: id, revision: draft.revision, keys: keys, values: values))
        case .command: command?.drafts.append(id)
        case .recording: break
        }
        draft.change(to: intent.values, by: name, at: time, id: id, isEdit: isEdit)
        guard let baseline = intent.baseline else { return draft }
        draft.baselines[name] = baseline.recorded(in: draft.number)
        let absent = draft.baselines.filter { other, _ in
            other != name && !cluster.peers.contains { $0.name == other }
        }
        if draft.baselines.count > ConfigurationVersion.baselinesMax,
            let oldest = absent.min(by: { ($0.value.number, $0.key) < ($1.value.number, $1.key) })
        {
            draft.baselines[oldest.key] = nil
        }
        return draft
    }
}

/// Lets nodes take turns where several of them could make the next version. Any order is correct.
private struct Turns: Sendable {
    /// Whether the latest plan has left a part to other nodes for now.
    private(set) var isPostponing = false
    private var isRecordingPostponed = false
    /// Since when a change could come into force.
    private var openSince: Instant?
    /// Whether the node has waited for older members. The node that was upgraded last has their latest values.
    private var hasWaitedForUpgrade = false
    private var recordAt = Instant.origin

    /// The time in which a node usually puts a version in force, several times over.
    private static let turn = Duration.milliseconds(300)

    var isWaiting: Bool { isPostponing || isRecordingPostponed }

    mutating func update(in cluster: Surroundings, now: Instant) {
        openSince = cluster.obstacle == nil ? openSince ?? now : nil
        hasWaitedForUpgrade = hasWaitedForUpgrade || !cluster.olderNodes.isEmpty
        isPostponing = false
        isRecordingPostponed = false
    }

    /// Of nodes that start together, one with values of its own should bring a part before one with defaults.
    mutating func mayClaim(_ part: Part, hasOwnValues: Bool, in cluster: Surroundings, now: Instant)
        -> Bool
    {
        guard let openSince, cluster.peers.contains(where: { $0.role.brings(part) }) else {
            return true
        }
        let turns = (hasOwnValues ? 0 : 2) + (hasWaitedForUpgrade ? 1 : 0)
        let isDue = openSince + Self.turn * turns <= now
        if !isDue { isPostponing = true }
        return isDue
    }

    /// A baseline is not urgent, so its node leaves the next version to others.
    mutating func postponeRecording(now: Instant, using generator: inout some RandomNumberGenerator)
    {
        recordAt = now + Self.turn * Double.random(in: 0..<1, using: &generator)
    }

    mutating func mayRecord(now: Instant) -> Bool {
        isRecordingPostponed = now < recordAt
        return !isRecordingPostponed
    }
}
