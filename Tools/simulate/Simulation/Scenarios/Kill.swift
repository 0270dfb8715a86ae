internal import Core
internal import Gossip

/// Kills nodes of a cluster one after the other, and measures how fast the others react. Each time,
/// it first waits until the cluster has recovered.
package struct Kill {
    /// The time until the last survivor considered the killed node failed.
    package var failed = Measurements()
    /// The time until the last survivor at least suspected it.
    package var suspected = Measurements()
    /// The time until the last survivor had a view without it.
    package var view = Measurements()
    /// The number of running members that were reported as failed.
    package var falseDeaths = 0
    package var violation: Violation?

    package init(
        nodes count: Int, trials: Int, seed: UInt64, isMachineUp: Bool = true, links: Bool = false
    ) {
        var world = Scenario.cluster(of: count, seed: seed) { _ in
            links ? [LinkHolder()] : []
        }
        var random = Randomness(seed: seed)
        world.run(for: .seconds(2))
        for _ in 0..<trials where world.violation == nil {
            let victim = random.pick(0...count - 1)
            let id = world.nodes[victim].id
            world.run(for: random.duration(in: .zero...(.seconds(2))))
            world.crash(victim, isMachineUp: isMachineUp)
            let start = world.now
            Kill.measure(&world, &suspected, from: start) {
                $0.all(see: victim) { $0 == .suspect || $0 == .failed }
            }
            Kill.measure(&world, &failed, from: start) { $0.all(see: victim) { $0 == .failed } }
            Kill.measure(&world, &view, from: start) { world in
                world.nodes.allSatisfy {
                    !$0.isUp || $0.views.installed?.server(id) == nil
                }
            }
            falseDeaths += world.statusChanges.count {
                $0.status == .failed && $0.subject != victim
            }
            world.clearStatusChanges()
            world.start(victim)
            let isWell = world.run(atMost: .seconds(30), step: .milliseconds(100)) {
                $0.disagreement == nil
            }
            if isWell == nil {
                world.fail((.agreement, world.disagreement ?? "after a kill"))
            }
            world.run(for: .seconds(1))
        }
        violation = world.violation
    }

    private static func measure(
        _ world: inout World, _ statistics: inout Measurements, from start: Instant,
        until isReached: (World) -> Bool
    ) {
        let took = world.run(atMost: .seconds(60), step: .milliseconds(5), until: isReached)
        statistics.add(took == nil ? .seconds(60) : start.duration(to: world.now))
    }
}
