package import Gossip

/// The measurements of `hokmd-simulate --scenario NAME`, in simulated time.
package enum Scenario: String, CaseIterable, Sendable {
    case kill
    case killMachine = "kill-machine"
    case killLink = "kill-link"
    case start
    case leave
    case loss
    case pause
    case split
    case traffic
    case regions

    package var purpose: String {
        switch self {
        case .kill: "one of N is killed: until the last survivor marks it as failed"
        case .killMachine: "the same, and its machine no longer answers at all"
        case .killLink: "the same, with links open: until it is suspected, until the view changes"
        case .start: "N nodes start at once: until all see all"
        case .leave: "one of N leaves: until all know, and how often that was seen as a failure"
        case .loss: "false deaths with a fifth of all packets and segments lost"
        case .pause: "false deaths of healthy nodes while a quarter of all is paused for 8 s"
        case .split: "two halves: until each marks the other as failed, until all is healed"
        case .traffic: "what an idle node sends"
        case .regions: "three distant regions: the time of a move, suspicions, and failovers"
        }
    }

    /// Creates a cluster of `count` nodes and runs it until all agree. Up to five nodes found it,
    /// the others join.
    package static func cluster(
        of count: Int, seed: UInt64, loss: Double = 0,
        actors: @escaping (Int) -> [any SimulatedActor] = { _ in [] }
    ) -> World {
        var world = World(seed: seed)
        world.makeActors = { actors($0.index) }
        world.network.conditions.loss = loss
        for index in 0..<count {
            _ = world.addNode(founders: index < 5 ? min(5, count) / 2 + 1 : 0)
        }
        for index in 0..<count { world.start(index) }
        _ = world.run(atMost: .seconds(30), step: .milliseconds(50)) { $0.disagreement == nil }
        return world
    }
}

extension World {
    /// Whether `isSo` holds for the status that each running node has stored for `subject`.
    package func all(see subject: Int, as isSo: (MemberStatus?) -> Bool) -> Bool {
        let id = nodes[subject].id
        return nodes.allSatisfy { node in
            !node.isUp || node.index == subject || isSo(node.swim.table[id]?.member.status)
        }
    }

    /// Whether each running node considers all running nodes alive.
    package var allSeeAll: Bool {
        let count = nodes.count(where: \.isUp)
        return nodes.allSatisfy { node in
            !node.isUp
                || node.swim.table.presentCount == count && node.swim.table.suspects.isEmpty
        }
    }
}
