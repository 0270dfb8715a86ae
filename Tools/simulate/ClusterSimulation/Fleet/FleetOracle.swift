internal import Core
internal import Monitoring
internal import Policy
internal import Scaler

/// Checks the scaler's two promises for the servers at every second, and each count that it prints:
/// - While fewer servers are ready than wanted for longer than a start takes, an alarm stands and names the cause.
/// - It wants, buys and keeps no server without a need.
final class FleetOracle {
    /// The truth at one second, and what the scaler wanted then. The counts are of launched servers.
    private struct Second {
        let players: Int
        /// As gossip shows them, and with those that start.
        var ready: Int, planned: Int
        let hasLeak: Bool, isAnswering: Bool
        var wanted: Int?
    }

    private(set) var fault: String?
    private let terms: FleetTerms
    private var seconds: [Second] = []
    private var now = Moment(seconds: 0)
    /// The latest number that a decision has announced.
    private var decided: Int?
    private var lastRefusal: Int?
    private var lastEmergency: Int?
    /// The second of the latest start or stop of a scaler.
    private var handover = 0
    /// The latest second at which a launch failed or a young server ended, which permits a back-off.
    private var lastFailure: Int?
    private var launches: [Int] = []
    private var hung: Set<String> = []
    /// The machines that a scaler has asked to delete.
    private var givenUp: Set<String> = []
    /// Whether one of them has become ready meanwhile, which the scaler does not count.
    private var hasReadyOneGivenUp = false

    /// A start, with the scaler's margin.
    static let grace = FleetTerms.startSeconds * 3 / 2 + 8
    /// A scaler that starts again does not count the time since it last stored its state.
    private static let uncountedSecondsMax = 16
    /// The time in which a successor learns that it is to act.
    static let handoverSeconds = 3
    /// The time after which a list that has not come is an alarm.
    private static let silenceSeconds = 31

    init(_ terms: FleetTerms) { self.terms = terms }

    /// How long a shortage may lack an alarm, so many seconds after the latest start or stop of a scaler.
    static func grace(afterHandover seconds: Int) -> Int {
        seconds <= grace + uncountedSecondsMax ? grace + uncountedSecondsMax : grace
    }

    func expect(_ condition: Bool, _ text: @autoclosure () -> String) {
        if !condition, fault == nil { fault = "at \(now.seconds % 100_000): \(text())" }
    }

    func begin(_ cloud: FaultyCloud, at now: Moment) {
        self.now = now
        let ready = cloud.members(at: now).count { $0.state == .ready } - terms.external
        let starting = cloud.machines.count { $0.state == .booting || $0.state == .restarting }
        seconds.append(
            Second(
                players: cloud.players, ready: ready, planned: ready + starting,
                hasLeak: cloud.ready.contains(where: \.hasLeak),
                isAnswering: cloud.isAnswering(at: now)))
        hasReadyOneGivenUp = cloud.ready.contains { givenUp.contains($0.name) }
        let hasEnded = cloud.machines.contains {
            ($0.state == .dead || $0.state == .restarting) && $0.since == now
                && now - $0.launchedAt < .seconds(400)
                || $0.instance > 1 && $0.state != .ready && $0.since == now
        }
        if hasEnded { lastFailure = max(lastFailure ?? 0, seconds.count) }
    }

    /// Whether each of the last `count` seconds has the property.
    private func lasts(_ count: Int, _ property: (Second) -> Bool) -> Bool {
        seconds.count >= count && seconds.suffix(count).reversed().allSatisfy(property)
    }

    private func isWithin(_ count: Int, _ second: Int?) -> Bool {
        second.map { seconds.count - $0 <= count } ?? false
    }

    /// - Parameter isInformed: whether the former scaler was acting, and has therefore shared its state.
    func noteHandover(isInformed: Bool) {
        handover = seconds.count
        if !isInformed { decided = nil }
    }

    // MARK: Each second

    /// - Parameter report: that of the scaler which acts, or is about to.
    func check(_ report: ScalerReport) {
        seconds[seconds.count - 1].wanted = report.target
        guard let truth = seconds.last else { return }
        let alarm = report.raisedAlarms.first { $0.alarm == .scalerLaunchesFail }?.text
        // The text about the balancers follows that about the servers.
        let own = alarm?.hasPrefix("Servers:") == true ? alarm : nil
        guard let wanted = report.target else {
            return expect(
                isWithin(Self.silenceSeconds, handover)
                    || report.alarms.contains(.scalerProvisionerSilent),
                "nothing is decided, and no alarm stands")
        }
        expect(
            isWithin(Self.handoverSeconds, handover) || wanted == decided ?? wanted,
            "\(wanted) are wanted, but the policy decided on \(decided ?? 0)")
        checkShortage(own, wanted, truth)
        checkNeed(wanted, truth)
        let works = { (second: Second) in
            second.isAnswering && second.wanted == wanted
        }
        expect(
            !lasts(Int(FaultyCloud.bootTimeMax.inSeconds) + 60 + terms.paidSeconds) {
                works($0) && $0.planned > wanted
            },
            "\(truth.planned) servers are kept, and \(wanted) are wanted")
        let isIdle = { (second: Second) in works(second) && second.planned < wanted }
        // A dead machine may be rebooting, but that excuses no lack of seats.
        let lacksSeats = lasts(60) { [terms] in
            isIdle($0) && $0.players > ($0.ready + terms.external) * FaultyCloud.capacity
        }
        // Machines that die one after the other are each awaited.
        let waitMax = FleetTerms.restartSeconds + 60
        // A call that hung may be a machine, until the time for its start is over.
        expect(
            isWithin(FleetTerms.backoffMax + 60, lastFailure)
                || !lacksSeats
                    && (isWithin(waitMax, launches.last) || !lasts(waitMax, isIdle)),
            "\(truth.planned) of \(wanted) servers run, and none is launched")
    }

    private func checkShortage(_ alarm: String?, _ wanted: Int, _ truth: Second) {
        guard !isWithin(Self.handoverSeconds, handover) else { return }
        guard let alarm else {
            let grace = Self.grace(afterHandover: seconds.count - handover)
            let window = seconds.suffix(grace)
            guard truth.ready < wanted, window.count == grace else { return }
            let least = window.map { $0.wanted ?? 0 }.min() ?? 0
            return expect(
                !window.allSatisfy { $0.ready < least },
                "silently short: \(truth.ready) of \(wanted)")
        }
        let counts =
            "Servers: \(truth.ready + terms.external) ready, \(wanted + terms.external) wanted"
        expect(
            truth.ready >= wanted || alarm.hasPrefix(counts) || hasReadyOneGivenUp,
            "the alarm '\(alarm)' is not about \(counts)")
        guard truth.ready < wanted, isWithin(3, lastRefusal), lasts(60, \.isAnswering) else {
            return
        }
        expect(
            alarm.contains(FaultyCloud.refusal) || alarm.contains(FaultyCloud.soldOut)
                || !lasts(4) { $0.ready == truth.ready },
            "the alarm '\(alarm)' does not name the refusal")
    }

    private func checkNeed(_ wanted: Int, _ truth: Second) {
        let isSteady = lasts(200) {
            $0.players == truth.players && $0.wanted == wanted && $0.ready == wanted && !$0.hasLeak
                && $0.isAnswering
        }
        guard isSteady else { return }
        expect(
            wanted >= terms.need(for: truth.players).lowerBound,
            "\(wanted) are too few for \(truth.players) players")
    }

    // MARK: Decisions and actions

    func check(_ decision: Decision) {
        decided = decision.target
        let line = decision.line
        let change =
            decision.target == decision.current ? "" : "\(decision.current + terms.external) → "
        expect(
            line.hasPrefix("servers \(change)\(decision.target + terms.external):"),
            "wrong count in '\(line)'")
        let recent = seconds.suffix(12)
        let words = line.split(separator: " ")
        if words.count > 3, let index = words.firstIndex(where: { $0.hasPrefix("player") }),
            let shown = Int(words[index - 1])
        {
            // The total falls late while servers come and go.
            let most = seconds.suffix(16).map(\.players).max() ?? 0
            expect(shown <= most, "'\(line)' with at most \(most) players")
        }
        guard decision.target > decision.current else { return }
        let need = recent.map { terms.need(for: $0.players).upperBound }.max() ?? 0
        guard decision.target > need else { return }
        // An emergency rule has one attempt for as long as its cause lasts.
        let leak = seconds.reversed().prefix { $0.hasLeak }
        let isFirst = !isWithin(leak.count, lastEmergency)
        expect(recent.contains(where: \.hasLeak) && isFirst, "'\(line)', but \(need) are enough")
        lastEmergency = seconds.count
    }

    func check(_ action: ScalerAction, wanted: Int?, _ cloud: FaultyCloud) {
        let machine = cloud.machines.first { $0.name == action.id.subject }
        let wanted = wanted ?? 0
        let running = cloud.launched.count {
            [.booting, .ready, .restarting].contains($0.state) && !givenUp.contains($0.name)
        }
        if action.reason.hasPrefix("taken back: not ready"), action.attempt == 1 {
            lastFailure = max(lastFailure ?? 0, seconds.count)
        }
        if action.id.kind == .terminate, !givenUp.insert(action.id.subject).inserted { return }
        switch action.id.kind {
        case .launch where machine == nil && action.attempt == 1:
            // A scaler can't know of a machine whose launch has hung, until it is listed.
            let unknown = cloud.launched.count { hung.contains($0.name) && $0.state == .booting }
            expect(running - unknown < wanted, "\(action.id), although \(running) of \(wanted) run")
            launches = launches.filter { isWithin(300, $0) } + [seconds.count]
            let most = seconds.suffix(300).compactMap(\.wanted).max() ?? wanted
            expect(
                launches.count <= (3 + 9 * max(most, wanted)) * terms.choices,
                "\(launches.count) launches in five minutes")
        case .terminate where machine?.state == .booting || machine?.state == .ready:
            // Gossip has not noticed the latest crashes, and a launch without an answer may have begun late.
            let unnoticed = cloud.machines.count {
                $0.state == .dead && now - $0.since <= FaultyCloud.delay * 2
            }
            // The decision precedes the call by the time for a cordon.
            let wanted = seconds.suffix(4).compactMap(\.wanted).min() ?? wanted
            expect(
                running + unnoticed > wanted
                    || hung.contains(action.id.subject)
                        && action.reason.contains("not ready within"),
                "\(action.id) (\(action.reason)), although \(running) of \(wanted) run")
        case .drain where machine?.state == .ready:
            seconds[seconds.count - 1].ready -= 1
            let age = machine.map { Int((now - $0.launchedAt).inSeconds) } ?? 0
            let left = FleetTerms.billingStep - age % FleetTerms.billingStep
            let isSurplus = action.reason.hasPrefix("servers") && action.attempt == 1
            expect(
                !terms.hasBillingStep || !isSurplus || !lasts(120, \.isAnswering)
                    || cloud.ready.count - terms.external > terms.limits.upperBound
                    || left <= FleetTerms.lastSecondsOfStep.upperBound,
                "\(action.id), although \(left) s of it are paid for")
        case .launch, .terminate, .drain, .rollBack: break
        }
    }

    func note(_ answer: ScalerAction.Answer?, to action: ScalerAction) {
        // The next type of machine must follow without a wait.
        guard action.id.kind == .launch, answer != .accepted(),
            answer != .refused(FaultyCloud.soldOut)
        else { return }
        lastFailure = max(lastFailure ?? 0, seconds.count + (answer == nil ? 600 : 0))
        if answer == nil { hung.insert(action.id.subject) } else { lastRefusal = seconds.count }
    }

    /// Whether exactly the needed machines exist, and have done so for a while.
    func isSettled(_ cloud: FaultyCloud) -> Bool {
        let count = cloud.launched.count
        return terms.need(for: cloud.players).contains(count)
            && lasts(FleetTerms.hold * 2) { $0.ready == count && $0.wanted == count }
    }
}
