package import Core
internal import FaultInjection
internal import Gossip

/// The run of one seed. A cluster is founded and exposed to faults. Then the faults end, and all
/// nodes must agree again.
package struct SeedRun: FaultRun {
    /// The result of a run.
    package struct Outcome: Sendable {
        package let seed: UInt64
        package let nodes: Int
        package let violation: Violation?
        package let traceHash: UInt64
        package let steps: Int
        /// How often each fault was injected. For network conditions, this is the number of
        /// affected packets.
        package let injected: [FaultKind: Int]
        package let views: Int
        package let simulated: Duration
        /// How long after the end of the faults all nodes agreed.
        package let agreedAfter: Duration?
        /// Whether the faults left enough voters for a quorum. If not, the nodes do not have to
        /// agree.
        package let isSurvivable: Bool

        package init(
            of world: World, seed: UInt64, nodes: Int? = nil, injected: [FaultKind: Int],
            since start: Instant, agreedAfter: Duration? = nil
        ) {
            self.seed = seed
            self.nodes = nodes ?? world.nodes.count
            self.injected = injected
            self.agreedAfter = agreedAfter
            violation = world.violation
            isSurvivable = world.isSurvivable
            traceHash = world.trace.hash
            steps = world.trace.steps
            views = world.viewCheck.documents.count
            simulated = start.duration(to: world.now)
        }

        package var injectedCount: Int { injected.values.reduce(0, +) }
    }

    /// All nodes must agree within this time after the last fault.
    package static let recoveryMax: Duration = .seconds(30)
    /// A server that has returned to the view may then get its weight in steps for this long.
    private static let rampMax: Duration = .seconds(20)
    /// Both times begin anew with an operator's command, a resync or a replica's drain, but only for this long.
    private static let busyMax: Duration = .seconds(100)
    /// All nodes must then continue to agree for this time.
    package static let restAfter: Duration = .seconds(4)

    package let seed: UInt64
    package let plan: FaultPlan
    package private(set) var world: World
    private var injector: Injector
    private let bug: InjectedBug
    private let start: Instant
    private var injected: [FaultKind: Int] = [:]
    private var agreedAfter: Duration?

    /// - Parameters:
    ///   - interval: the average time between two faults; nil for that of the plan.
    ///   - prepare: adds actors to the nodes, and players outside the cluster, before any node
    ///     starts.
    package init(
        seed: UInt64, nodesMax: Int = 50, minutes: Double = 1, interval: Duration? = nil,
        regions: Regions? = nil, bug: InjectedBug = .none, reader: ((String) -> Void)? = nil,
        prepare: ((inout World) -> Void)? = nil
    ) {
        self.seed = seed
        self.bug = bug
        var random = Randomness(seed: seed)
        plan = FaultPlan(
            nodesMax: nodesMax, minutes: minutes, interval: interval, using: &random)
        world = World(seed: random.next())
        start = world.now
        world.bug = bug
        world.trace.reader = reader
        regions?.apply(to: &world)
        prepare?(&world)
        if prepare == nil, regions == nil, seed % 2 == 1 { Machines(seed: seed).apply(to: &world) }
        injector = Injector(plan, now: world.now, using: &random)
        for index in 0..<plan.nodes {
            let isFounder = index < plan.founders
            var modes: Metadata.Modes =
                random.chance(0.7) ? .all : random.chance(0.5) ? .server : .balancer
            // The first two nodes run all modes, so that players can always connect.
            if prepare != nil, index < 2 { modes = .all }
            if plan.isOneMachine, prepare == nil {
                if index == 0 { _ = world.addNode(founders: 1) } else { _ = world.addLaunched() }
                continue
            }
            _ = world.addNode(
                founders: isFounder ? plan.founders / 2 + 1 : 0, modes: modes)
        }
        if bug != .idle { world.network.conditions = plan.conditions }
        for index in 0..<plan.nodes { world.start(index) }
    }

    package mutating func run() -> Outcome {
        execute()
        return outcome
    }

    package var finding: Violation? { world.violation }

    package mutating func injectFaults() {
        let end = start.advanced(by: plan.faultDuration)
        while world.now < end, world.violation == nil {
            world.run(until: bug == .idle ? end : min(end, injector.nextDeadline))
            if bug != .idle { injector.act(on: &world) }
        }
        injected = countFaults()
        if world.violation == nil, injected.values.reduce(0, +) == 0 {
            world.fail((.injectedNothing, "seed \(seed)"))
        }
    }

    package mutating func recover() { agreedAfter = waitForRecovery() }

    package var outcome: Outcome {
        Outcome(
            of: world, seed: seed, nodes: plan.nodes, injected: injected, since: start,
            agreedAfter: agreedAfter)
    }

    /// Continues after the end, for a controller of the world that still has work to do.
    package mutating func advance(for duration: Duration) { world.run(for: duration) }

    /// Runs a final check of the caller.
    package mutating func check(_ body: (inout World) -> Void) { body(&world) }

    private mutating func waitForRecovery() -> Duration? {
        injector.endFaults(&world)
        // Pauses and packets from before may still have effects for a while.
        world.run(for: .seconds(13))
        world.act(world.externalClients?.faultsEnded(now: world.now) ?? [])
        guard let first = agree() else { return nil }
        world.fail(injector.keys.missedRemoval(in: world).map { (.agreement, $0) })
        injector.killSomeForGood(in: &world)
        guard let second = agree() else { return nil }
        world.run(for: SeedRun.restAfter)
        // The agreement does not wait for a room without holders, so its restore may have come just now.
        if let end = world.externalClients?.rejoinDeadline, world.now < end,
            world.remainingProblem != nil
        {
            world.run(for: world.now.duration(to: end))
        }
        lookAtRest("no longer")
        if let lossDetectionTime = world.externalClients?.lossDetectionTime {
            world.run(for: lossDetectionTime)
            lookAtRest("in the end")
        }
        return max(first, second)
    }

    /// Fails if the cluster has a problem. Clients still open rooms, so a first copy may be on its way just now.
    private mutating func lookAtRest(_ when: String) {
        if world.disagreement == nil, world.remainingProblem != nil {
            world.run(for: .milliseconds(250))
        }
        if let text = world.remainingProblem { world.fail((.agreement, "\(when): \(text)")) }
    }

    private mutating func agree() -> Duration? {
        guard let agreed = wait(atMost: Self.recoveryMax, forEndOf: \.problemBesideWeights),
            wait(atMost: Self.rampMax, forEndOf: \.remainingProblem) != nil
        else { return nil }
        return agreed
    }

    private mutating func wait(atMost limit: Duration, forEndOf problem: (World) -> String?)
        -> Duration?
    {
        let began = world.now
        var isSolved = false
        let waited = world.run(atMost: limit + Self.busyMax, step: .milliseconds(250)) { world in
            isSolved = problem(world) == nil
            return isSolved
                || max(began, world.externalClients?.busyAt ?? began) + limit <= world.now
        }
        let took = isSolved ? waited : nil
        if took == nil, world.isSurvivable {
            world.fail((.agreement, problem(world) ?? "it took too long"))
        }
        return took
    }

    private func countFaults() -> [FaultKind: Int] {
        var injected = injector.done
        let tally = world.network.tally
        for (kind, count) in [
            (FaultKind.loss, tally.lost), (.duplication, tally.duplicated),
            (.reordering, tally.delayed), (.corruption, tally.corrupted),
            (.streamReset, tally.reset), (.replay, world.adversaryCount),
        ] where count > 0 {
            injected[kind] = count
        }
        return injected
    }
}
