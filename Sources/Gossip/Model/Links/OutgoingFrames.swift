/// The frames of one turn, grouped by receiver.
///
/// An array keeps the receivers in the order of their first frames, so that equal inputs give equal
/// effects. One turn has few receivers.
public struct OutgoingFrames<Receiver: Equatable, Frame> {
    public typealias Group = (receiver: Receiver, frames: [Frame])

    /// The groups from `count` on are left over from earlier turns. Their frames have been sent by the next turn,
    /// which reuses their memory.
    @usableFromInline var slots: [Group] = []
    @usableFromInline var count = 0

    public init() {}

    @inlinable public var isEmpty: Bool { count == 0 }

    @inlinable public mutating func append(_ frame: Frame, for receiver: Receiver) {
        for index in 0..<count where slots[index].receiver == receiver {
            return slots[index].frames.append(frame)
        }
        if count == slots.count { slots.append((receiver, [])) }
        slots[count].receiver = receiver
        slots[count].frames.emptyForReuse()
        slots[count].frames.append(frame)
        count += 1
    }

    /// Removes and returns all groups.
    @inlinable public mutating func take() -> ArraySlice<Group> {
        defer { count = 0 }
        return slots[..<count]
    }

    public mutating func removeAll(for receiver: Receiver) {
        slots = slots[..<count].filter { $0.receiver != receiver }
        count = slots.count
    }
}

extension Array {
    /// Empties an array of frames. It keeps its memory, unless a burst has made it large.
    @inlinable mutating func emptyForReuse() { removeAll(keepingCapacity: capacity <= 64) }
}
