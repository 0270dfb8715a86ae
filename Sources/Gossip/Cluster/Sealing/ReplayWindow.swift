/// Detects repeated packets: stores which sequence numbers of one sender's instance were received,
/// in a sliding bitmap as in RFC 6479.
///
/// A sender uses one sequence for the packets to all receivers, so each receiver gets only a few of
/// the numbers. At the usual rate, `width` numbers last for a minute.
public struct ReplayWindow: Sendable {
    public static let width: UInt64 = 1_024

    private var bits = InlineArray<16, UInt64>(repeating: 0)
    /// The greatest number received.
    public private(set) var top: UInt64

    /// Creates a window in which `sequence` and all lower numbers count as received.
    public init(startingAt sequence: UInt64) {
        top = sequence
        for index in 0..<16 { bits[index] = .max }
    }

    public func isFresh(_ sequence: UInt64) -> Bool {
        if sequence > top { return true }
        guard top - sequence < ReplayWindow.width else { return false }
        let slot = sequence % ReplayWindow.width
        return bits[Int(slot / 64)] & (1 << (slot % 64)) == 0
    }

    /// Records a packet. The caller must have authenticated it, because a forged packet could
    /// otherwise move the window.
    public mutating func mark(_ sequence: UInt64) {
        if sequence > top {
            let passed = min(sequence - top, ReplayWindow.width)
            for step in 0..<passed {
                let slot = (sequence - step) % ReplayWindow.width
                bits[Int(slot / 64)] &= ~(1 << (slot % 64))
            }
            top = sequence
        }
        let slot = sequence % ReplayWindow.width
        bits[Int(slot / 64)] |= 1 << (slot % 64)
    }
}
