package import Core
internal import Gossip

/// A player's connection from outside the cluster to a node.
package struct SocketID: Hashable, Sendable {
    package let number: Int

    package init(number: Int) { self.number = number }

    package func _rawHashValue(seed: Int) -> Int { UInt64(number).plainHash(seed: seed) }
}

/// An event on a player's connection, as the node receives it.
package enum SocketInput: Equatable, Sendable {
    case opened
    case bytes([UInt8])
    case closed
}

/// Everything outside the cluster: the players, and a referee that checks what they receive.
package protocol ExternalClients: AnyObject {
    /// In the simulation's time, not that of a node.
    var nextDeadline: Instant { get }
    /// An invariant that was violated; nil if there is none. It is checked after every step, and
    /// the first violation ends the run.
    var fault: (Violation.Invariant, String)? { get }

    func wake(now: Instant) -> [ClientEffect]
    func opened(_ socket: SocketID, now: Instant) -> [ClientEffect]
    func received(_ bytes: [UInt8], on socket: SocketID, now: Instant) -> [ClientEffect]
    /// - Parameter code: nil if the connection broke or was refused.
    func closed(_ socket: SocketID, code: UInt16?, now: Instant) -> [ClientEffect]
    /// A node has stopped.
    func ended(node: Int, now: Instant)
    /// The faults have ended.
    func faultsEnded(now: Instant) -> [ClientEffect]
    /// How long it takes until every loss has been detected; nil if nothing was lost.
    var lossDetectionTime: Duration? { get }
    /// By when the players of the room that was restored last must be back in it.
    var rejoinDeadline: Instant { get }
    /// When the store last did something for which the agreement may have to wait.
    var busyAt: Instant { get }
    /// Describes the first problem that remains after the faults have ended; nil if there is none.
    func remainingProblem(in world: World) -> String?
}

/// An action of a player on a connection.
package enum ClientEffect: Equatable, Sendable {
    /// The answer is `opened` or `closed`. The caller chooses a new id.
    case connect(SocketID, node: Int)
    case send(SocketID, [UInt8])
    /// Closes the connection. `closed` is not called for it.
    case close(SocketID)
}

/// An event on a connection from outside.
enum SocketStep {
    case arrive(SocketID)
    case toNode(SocketID, SocketInput)
    case opened(SocketID)
    case toOutside(SocketID, [UInt8])
    case closedOutside(SocketID, code: UInt16?)
    /// The connection broke on its way. The node is informed separately.
    case tornOutside(SocketID)
    case wake

    var mark: UInt64 {
        switch self {
        case .arrive(let id): 1_000_000 + UInt64(id.number)
        // The tokens inside are sealed with random numbers that do not depend on the seed. So the
        // trace contains only the number of bytes.
        case .toNode(let id, .bytes(let bytes)):
            UInt64(bytes.count) << 32 ^ 2_000_000 + UInt64(id.number)
        case .toNode(let id, _): 3_000_000 + UInt64(id.number)
        case .opened(let id): 4_000_000 + UInt64(id.number)
        case .toOutside(let id, let bytes):
            UInt64(bytes.count) << 32 ^ 5_000_000 + UInt64(id.number)
        case .closedOutside(let id, let code):
            6_000_000 + UInt64(id.number) << 16 + UInt64(code ?? 0)
        case .wake: 7_000_000
        case .tornOutside(let id): 8_000_000 + UInt64(id.number)
        }
    }
}

/// The state of a connection from outside. A class, because changing a value inside a dictionary
/// takes three allocations.
final class ClientSocket {
    let node: Int
    let startNumber: Int
    /// Whether the node's side is open, and whether the outer side is.
    var isOpenInside = true
    var isOpenOutside = true
    /// When the last bytes arrive in each direction. Later bytes must not overtake them.
    var lastToNode: Instant
    var lastToOutside: Instant

    init(node: Int, startNumber: Int, at arrival: Instant) {
        self.node = node
        self.startNumber = startNumber
        lastToNode = arrival
        lastToOutside = arrival
    }
}
