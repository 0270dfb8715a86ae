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

    func accepts(_ generation: UInt32) -> Bool {
        generation == current || generation == current + 1
    }

    /// Returns the next token for a player who resumes with `generation`; nil if that one is not
    /// valid.
    mutating func resume(with generation: UInt32) -> UInt32? {
        guard accepts(generation) else { return nil }
        current = generation
        return current + 1
    }

    /// Revokes the latest used token and the one after it.
    mutating func revoke() {
        current += 2
    }
}
