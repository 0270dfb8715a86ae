internal import DequeModule
internal import Game

/// The rooms that ended lately, so that a late copy does not bring one back.
struct EndedRooms {
    private var epochs: [RoomCode: UInt64] = [:]
    private var order: Deque<(code: RoomCode, at: Milliseconds)> = []

    /// More rooms than end within the minutes by which a copy can be late.
    private static let countMax = 16_384

    mutating func add(_ code: RoomCode, epoch: UInt64, at now: Milliseconds) {
        if epochs.updateValue(epoch, forKey: code) == nil { order.append((code, now)) }
        if order.count > Self.countMax { epochs[order.removeFirst().code] = nil }
    }

    /// Call this when a new room uses the code.
    mutating func forget(_ code: RoomCode) {
        epochs[code] = nil
    }

    /// The rooms that ended at that time or later, the latest first.
    func since(_ time: Milliseconds) -> some Sequence<(RoomCode, epoch: UInt64)> {
        order.reversed().lazy.prefix { $0.at >= time }
            .compactMap { [epochs] entry in epochs[entry.code].map { (entry.code, epoch: $0) } }
    }

    /// The epoch under which the room ended; nil if it is not known to have ended.
    func epoch(of code: RoomCode) -> UInt64? { epochs[code] }
}
