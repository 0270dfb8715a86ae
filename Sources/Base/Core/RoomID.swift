/// The number of a room, as the links and the store know it. `RoomCode` is its form in the library
/// `Game`, which these parts do not import.
///
/// Its text has 6 characters of Crockford's base32 (no I, L, O, U), so it has 30 bits. The text is
/// read in either case and written in upper case. <https://www.crockford.com/base32.html>
public struct RoomID: Hashable, Sendable, CustomStringConvertible {
    /// Below `RoomID.bound`.
    public let number: UInt32

    public static let length = 6
    public static let bound: UInt32 = 1 << 30
    private static let alphabet = Array("0123456789ABCDEFGHJKMNPQRSTVWXYZ".utf8)

    /// Returns nil unless the number is below `bound`.
    public init?(number: UInt32) {
        guard number < Self.bound else { return nil }
        self.number = number
    }

    /// Returns nil unless the text is exactly 6 characters of the alphabet, in either case.
    public init?(_ text: some StringProtocol) {
        var value: UInt32 = 0
        var count = 0
        for byte in text.utf8 {
            let upper = (0x61...0x7A).contains(byte) ? byte - 0x20 : byte
            guard count < Self.length, let digit = Self.alphabet.firstIndex(of: upper) else {
                return nil
            }
            value = value << 5 | UInt32(digit)
            count += 1
        }
        guard count == Self.length else { return nil }
        number = value
    }

    /// The six characters as ASCII bytes.
    public var ascii: [UInt8] {
        (0..<Self.length).map { place in
            Self.alphabet[Int(number >> UInt32(5 * (Self.length - 1 - place)) & 31)]
        }
    }

    public var description: String { String(decoding: ascii, as: UTF8.self) }

    /// Hashes only the number. This takes half the time of the hash that the compiler generates.
    public func _rawHashValue(seed: Int) -> Int { number._rawHashValue(seed: seed) }

    public func write(to writer: inout WireWriter) { writer.fixed(number) }

    @_lifetime(reader: copy reader)
    public init(from reader: inout WireReader) throws(WireError) {
        guard let id = RoomID(number: try reader.fixed()) else { throw .badValue }
        self = id
    }
}
