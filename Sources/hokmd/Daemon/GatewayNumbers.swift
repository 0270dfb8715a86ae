import Link
import Synchronization

/// Assigns numbers to the event loops of a node's gateway.
final class GatewayNumbers: Sendable {
    private let last = Atomic<Int>(0)

    func next() -> GatewayID {
        GatewayID(last.add(1, ordering: .relaxed).newValue)
    }

    /// All numbers that were assigned.
    var all: [GatewayID] { (0..<last.load(ordering: .relaxed)).map { GatewayID($0 + 1) } }
}
