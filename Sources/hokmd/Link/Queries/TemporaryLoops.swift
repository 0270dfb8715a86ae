internal import Synchronization

/// Numbers for the event loops of gateways that exist for seconds only. Their links carry no
/// queries, which would be lost when the links end.
package enum TemporaryLoops {
    /// No machine has so many loops for players.
    private static let first: UInt16 = 0x8000
    private static let counter = Atomic<UInt16>(0)

    /// A link replaces an earlier one with the same number, so each gateway needs its own.
    package static func next() -> UInt16 {
        first | counter.wrappingAdd(1, ordering: .relaxed).newValue
    }

    static func contains(_ loop: UInt16) -> Bool { loop >= first }
}
