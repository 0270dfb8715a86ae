internal import Core
internal import Gossip

/// Puts the nodes of a run on two to six machines. The first machines get most of them.
package struct Machines {
    private let seed: UInt64

    package init(seed: UInt64) { self.seed = seed }

    /// Call this last: all nodes of a machine get the location that `world` gives its number.
    package func apply(to world: inout World) {
        let zone = world.zoneOfNode
        let isSpot = world.isSpotNode
        world.machineOfNode = { "m\(number(of: $0))" }
        world.zoneOfNode = { zone(number(of: $0)) }
        world.isSpotNode = { isSpot(number(of: $0)) }
    }

    private func number(of node: Int) -> Int {
        var generator = SplitMix64(seed: seed &* 1_009 &+ UInt64(node))
        let count = 2 + seed % 5
        return Int(generator.next() % 3 == 0 ? 0 : generator.next() % count)
    }
}

extension World {
    /// The running nodes that end when this node's machine fails.
    package func nodesOnMachine(of index: Int) -> [Int] {
        let machine = machineOfNode(index)
        return nodes.indices.filter {
            $0 == index || !machine.isEmpty && nodes[$0].isAlive && machineOfNode($0) == machine
        }
    }

    /// Whether the cluster is promised to survive the loss of any one machine: three machines run a
    /// node with a state directory.
    var mustSurviveMachineLoss: Bool {
        let durable = nodes.filter {
            $0.isUp && $0.lifecycle == .staying && $0.hasStateDirectory && !$0.isLaunched
        }
        return hasDurableDisks && Set(durable.map { machineOfNode($0.index) }).count >= 3
    }
}
