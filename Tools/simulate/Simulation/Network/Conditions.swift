internal import Gossip

/// The quality of the simulated network, as probabilities from 0 to 1.
package struct Conditions: Sendable {
    /// The share of lost datagrams. Lost stream segments arrive late instead.
    package var loss = 0.0
    package var delay: ClosedRange<Duration> = .microseconds(100)...(.milliseconds(2))
    package var duplication = 0.0
    /// The share of datagrams that are delayed further, by up to `reorderingMax`.
    package var reordering = 0.0
    package var reorderingMax: Duration = .milliseconds(80)
    /// The share of datagrams in which bits are flipped.
    package var corruption = 0.0
    /// The share of datagrams after which a recorded packet is sent again.
    package var replay = 0.0
    /// The share of streams that break.
    package var streamReset = 0.0

    package init() {}
}

/// An interruption of the network. Nodes are given by their index. A node beyond the end of a list
/// is not marked.
package enum Partition: Sendable {
    /// Between the marked nodes and all others.
    case split([Bool])
    /// From the marked nodes to the others. The opposite direction works.
    case oneWay([Bool])
    /// Between one node and all others.
    case isolated(Int)
    /// One node can send, but not receive.
    case cannotReceive(Int)
    /// One node can receive, but not send.
    case cannotSend(Int)
    /// Between two nodes.
    case between(Int, Int)
    /// From one node to another.
    case path(from: Int, to: Int)
    /// Only the links that one node dials to another; nil stands for any node. Gossip works.
    case links(from: Int?, to: Int?)

    func blocksLink(from opener: Int, to target: Int) -> Bool {
        guard case .links(let from, let to) = self else {
            return blocks(opener, target) || blocks(target, opener)
        }
        return (from ?? opener) == opener && (to ?? target) == target
    }

    func blocks(_ source: Int, _ target: Int) -> Bool {
        switch self {
        case .split(let marked):
            Partition.isIn(source, marked) != Partition.isIn(target, marked)
        case .oneWay(let marked):
            Partition.isIn(source, marked) && !Partition.isIn(target, marked)
        case .isolated(let node): (source == node) != (target == node)
        case .cannotReceive(let node): target == node && source != node
        case .cannotSend(let node): source == node && target != node
        case .between(let one, let other):
            source == one && target == other || source == other && target == one
        case .path(let from, let to): source == from && target == to
        case .links: false
        }
    }

    private static func isIn(_ node: Int, _ marked: [Bool]) -> Bool {
        node < marked.count && marked[node]
    }
}
