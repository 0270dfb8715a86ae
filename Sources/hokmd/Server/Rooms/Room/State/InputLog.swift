internal import RoomMessages

/// A session with the inputs that the room has handled for it, since a gateway may resend one.
struct InputLog: Equatable {
    let session: SessionID
    /// The index of the latest handled input.
    private(set) var lastIndex: UInt64 = 0
    /// Bit i: whether input `lastIndex - i` was refused.
    private(set) var refusals: UInt64 = 0

    /// Returns whether the input was refused when it was handled; nil if it is new.
    func wasRefused(_ index: UInt64) -> Bool? {
        guard index <= lastIndex else { return nil }
        let age = lastIndex - index
        return age < 64 && refusals >> age & 1 == 1
    }

    mutating func record(_ index: UInt64, isRefused: Bool) {
        guard index > lastIndex else { return }
        let step = index - lastIndex
        refusals = step < 64 ? refusals << step : 0
        if isRefused { refusals |= 1 }
        lastIndex = index
    }
}
