internal import Game
internal import Link

/// A session that receives a room's events.
struct RoomMember: Equatable {
    var gateway: GatewayID
    var session: SessionID
    var viewer: Viewer

    var seat: Seat? {
        switch viewer {
        case .seat(let seat): seat
        case .spectator: nil
        }
    }
}

/// The session that has a seat, with the inputs that were handled: a gateway may resend one.
struct SeatSession: Equatable {
    let session: SessionID
    /// The index of the latest handled input.
    var lastIndex: UInt64 = 0
    /// Bit i: whether input `lastIndex - i` was refused.
    var refusals: UInt64 = 0

    /// Returns whether the input was refused when it was handled; nil if it is new.
    func verdict(on index: UInt64) -> Bool? {
        guard index <= lastIndex else { return nil }
        let age = lastIndex - index
        return age < 64 && refusals >> age & 1 == 1
    }

    mutating func note(_ index: UInt64, isRefused: Bool) {
        guard index > lastIndex else { return }
        let step = index - lastIndex
        refusals = step < 64 ? refusals << step : 0
        if isRefused { refusals |= 1 }
        lastIndex = index
    }
}

/// A seat's session whose connection was lost and for which the room still waits.
struct Absent: Equatable {
    let session: SessionID
    let seat: Seat
    let until: Milliseconds
}

/// Which tokens of a seat are valid.
///
/// A resume presents the token `current` and receives `current + 1`. Both are valid until the newer
/// one is used, because the answer may have been lost. Leaving the seat revokes both.
struct SeatTokensIssued: Equatable {
    private(set) var current: UInt32 = 0

    init() {}

    /// Restores the state from a record.
    init(current: UInt32) { self.current = current }

    /// Returns the first token for a new player, which differs from all earlier ones of this seat.
    mutating func issueFirst() -> UInt32 {
        current += 1
        return current
    }

    /// Returns the next token for a player who resumes with `generation`; nil if that one is not
    /// valid.
    mutating func resume(with generation: UInt32) -> UInt32? {
        guard generation == current || generation == current + 1 else { return nil }
        current = generation
        return current + 1
    }

    /// Revokes the latest used token and the one after it.
    mutating func revoke() {
        current += 2
    }
}
