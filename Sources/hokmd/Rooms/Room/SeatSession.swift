internal import Core
internal import Link

/// The session of a player or watcher, with the inputs that were handled: a gateway may resend one.
struct SeatSession: Equatable {
    let session: SessionID
    /// The index of the latest handled input.
    var lastIndex: UInt64 = 0
    /// Bit i: whether input `lastIndex - i` was refused.
    var refusals: UInt64 = 0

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

extension SeatSession {
    func encode(into writer: inout WireWriter) {
        writer.fixed(session.rawValue)
        writer.varint(lastIndex)
        writer.varint(refusals)
    }

    init(from reader: inout WireReader) throws(WireError) {
        self.init(
            session: SessionID(try reader.fixed()), lastIndex: try reader.varint(),
            refusals: try reader.varint())
    }
}
