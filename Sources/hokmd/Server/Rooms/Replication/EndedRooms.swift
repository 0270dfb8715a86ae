internal import Core
internal import DequeModule
internal import Game

/// The rooms that ended lately, so that a late copy does not bring one back.
struct EndedRooms {
    private var epochs: [RoomCode: UInt64] = [:]
    private var order: Deque<(code: RoomCode, epoch: UInt64, at: Instant)> = []
    /// The highest epoch of the entries that were deleted for space.
    private(set) var forgotten: UInt64?

    /// More rooms than end within the minutes by which a copy can be late.
    private static let countMax = 16_384

    mutating func add(_ code: RoomCode, epoch: UInt64, at now: Instant) {
        if epochs.updateValue(epoch, forKey: code) != epoch { order.append((code, epoch, now)) }
        guard order.count > Self.countMax else { return }
        let oldest = order.removeFirst()
        guard epochs[oldest.code] == oldest.epoch else { return }
        epochs[oldest.code] = nil
        forgotten = max(forgotten ?? 0, oldest.epoch)
    }

    /// Call this when a new room uses the code.
    mutating func forget(_ code: RoomCode) {
        epochs[code] = nil
    }

    /// The rooms that ended at that time or later, the latest first.
    func since(_ time: Instant) -> some Sequence<(RoomCode, epoch: UInt64)> {
        order.reversed().lazy.prefix { $0.at >= time }
            .filter { [epochs] in epochs[$0.code] == $0.epoch }.map { ($0.code, epoch: $0.epoch) }
    }

    /// The epoch under which the room ended; nil if it is not known to have ended.
    func epoch(of code: RoomCode) -> UInt64? { epochs[code] }
}
