internal import Core
internal import Gossip

/// Stops a whole cluster in order and starts it again. The seed draws the nodes, the order of both
/// steps, and the times between them. The cluster must come back without an operator.
package struct Restart {
    package private(set) var world: World
    private var random: Randomness

    package init(seed: UInt64, reader: ((String) -> Void)? = nil) {
        random = Randomness(seed: seed)
        world = World(seed: random.next())
        world.trace.reader = reader
        for index in 0..<random.pick(1...5) {
            let modes: [Metadata.Modes] = [.balancer, .scaler, .all, .server]
            _ = world.addNode(founders: index == 0 ? 1 : 0, modes: modes[random.pick(0...3)])
        }
        let areLaunched = random.chance(0.7)
        for _ in 0..<random.pick(0...3) {
            let index =
                areLaunched
                ? world.addLaunched()
                : world.addNode(founders: 0, modes: random.chance(0.3) ? .scaler : .server)
            world.nodes[index].hasStateDirectory = false
        }
        if random.chance(0.3) {
            // The views then take so long that nodes leave before they have handed over.
            world.network.conditions.delay =
                .milliseconds(1)...(.milliseconds(areLaunched ? 60 : 5))
        }
        for index in world.nodes.indices { world.start(index) }
    }

    package mutating func run() -> Violation? {
        world.agree("before the stop")
        let all = Array(world.nodes.indices)
        // Launched servers may go on running, as they do after a stop of their scaler.
        let survivors = random.chance(0.3) ? all.filter { world.nodes[$0].isLaunched } : []
        inRandomOrder(all.filter { !survivors.contains($0) }) { $0.terminate($1) }
        _ = world.run(atMost: .seconds(10), step: .milliseconds(100)) { world in
            world.nodes.count(where: \.isAlive) == survivors.count
        }
        if random.chance(0.5) { for index in survivors { world.abandon(index) } }
        for node in world.nodes where node.isLaunched && !node.isAlive { world.abandon(node.index) }
        let returning = all.filter { !world.nodes[$0].isLaunched }
        // The seeds are the nodes that are configured, whether they run or not.
        for index in returning { world.nodes[index].lifecycle = .staying }
        inRandomOrder(returning) { $0.start($1) }
        world.agree("after the start")
        return world.violation
    }

    /// The steps are together, within the time of a few views, or one after the other.
    private mutating func inRandomOrder(_ nodes: [Int], _ step: (inout World, Int) -> Void) {
        let gapMax = [0, 5, 50, 500, 4_000][random.pick(0...4)]
        for index in nodes.shuffled(using: &random) {
            step(&world, index)
            world.run(for: random.duration(in: .zero...(.milliseconds(gapMax))))
        }
    }

}

extension World {
    /// Runs until all nodes agree, and fails if that takes too long.
    mutating func agree(_ when: String) {
        let time = run(atMost: SeedRun.recoveryMax, step: .milliseconds(250)) {
            $0.disagreement == nil
        }
        if time == nil { fail((.agreement, "\(when): \(disagreement ?? "too late")")) }
    }
}
