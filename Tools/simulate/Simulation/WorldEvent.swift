internal import Core
internal import Gossip

/// An event in the simulation's event queue. Nodes are given by their index, and `startNumber`
/// is the number of the node's start that the event belongs to.
enum WorldEvent {
    case wake(Int, startNumber: Int)
    case resume(Int, startNumber: Int)
    /// The pause of a node's `SimulatedLoop` ends.
    case turn(Int)
    case datagram([UInt8], from: Address, to: Address)
    case request([UInt8], id: UInt32, from: Int, startNumber: Int, to: Address)
    case reply([UInt8], id: UInt32, to: Int, startNumber: Int)
    case requestFailed(id: UInt32, isRefused: Bool, Int, startNumber: Int)
    case written(token: UInt64, Int, startNumber: Int)
    /// A warming node has received all the rooms that it needs.
    case warmed(Int, startNumber: Int)
    /// A draining node checks whether it can leave now.
    case depart(Int, startNumber: Int)
    case stop(Int, startNumber: Int)
    case link(LinkStep)
    case inject
    /// Links without traffic for a while may have to be closed.
    case silence
    case socket(SocketStep)
    /// The controller of the world is called (`World.control`).
    case control
    /// Reports to a node the result of a disk write, which may have finished while the node was
    /// paused.
    case writeResult(token: UInt64, isDone: Bool, Int, startNumber: Int)

    /// The event's kind and node, for the trace.
    var mark: (kind: UInt8, node: Int) {
        switch self {
        case .wake(let node, _): (1, node)
        case .resume(let node, _): (2, node)
        case .datagram: (3, 0)
        case .request(_, _, let node, _, _): (4, node)
        case .reply(_, _, let node, _): (5, node)
        case .requestFailed(_, _, let node, _): (6, node)
        case .written(_, let node, _): (7, node)
        case .warmed(let node, _): (8, node)
        case .depart(let node, _): (9, node)
        case .stop(let node, _): (10, node)
        case .link: (11, 0)
        case .inject: (12, 0)
        case .writeResult(_, _, let node, _): (13, node)
        case .silence: (14, 0)
        case .socket: (15, 0)
        case .control: (16, 0)
        case .turn(let node): (17, node)
        }
    }

    /// Whether the product handles the event on a `SocketLoop`. Gossip has another thread.
    var isOfSocketLoop: Bool {
        switch self {
        case .link, .socket: true
        default: false
        }
    }

    var detail: UInt64 {
        switch self {
        case .datagram(let bytes, let source, let target):
            StepLog.sum(bytes) ^ source.low << 8 ^ target.low << 32
        case .request(let bytes, _, _, _, _), .reply(let bytes, _, _, _): StepLog.sum(bytes)
        case .written(let token, _, _): token
        case .link(let step): step.mark
        case .socket(let step): step.mark
        default: 0
        }
    }
}
