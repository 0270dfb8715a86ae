public import Core

// Fields that several binary formats have.
extension WireWriter {
    /// Writes up to seven flags as one byte, the first one as the lowest bit.
    public mutating func flags(_ flags: [Bool]) {
        bits(flags)
    }
}

extension WireReader {
    /// Reads a one-byte case of an enumeration.
    @_lifetime(self: copy self)
    mutating func code<Code: RawRepresentable<UInt8>>(_: Code.Type) throws(WireError) -> Code {
        guard let code = Code(rawValue: try byte()) else { throw .badValue }
        return code
    }

    @_lifetime(self: copy self)
    public mutating func guestNumber() throws(WireError) -> Guest.Number {
        Guest.Number(try count(max: Int(Guest.numberMax)))
    }

    @_lifetime(self: copy self)
    public mutating func flags(count: Int) throws(WireError) -> [Bool] {
        try bits(count: count)
    }

    @_lifetime(self: copy self)
    public mutating func picture() throws(WireError) -> UInt8 {
        UInt8(try count(max: Occupant.pictureRange.upperBound))
    }
}

extension Seat {
    public init(from reader: inout WireReader) throws(WireError) {
        self = Self.all[try reader.count(max: Self.all.count - 1)]
    }
}
