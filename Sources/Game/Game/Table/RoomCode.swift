package import Core

/// The code of a room that players share: 6 characters of Crockford's base32 (no I, L, O, U), so 30
/// bits.
///
/// It is read in either case and written in upper case. <https://www.crockford.com/base32.html>
public struct RoomCode: Hashable, Sendable {
    package let id: RoomID

    /// The code as a number, below `RoomCode.bound`.
    public var number: UInt32 { id.number }

    public static let length = RoomID.length
    public static let bound = RoomID.bound

    package init(_ id: RoomID) { self.id = id }

    /// Hashes only the number. This takes half the time of the hash that the compiler generates.
    public func _rawHashValue(seed: Int) -> Int { number._rawHashValue(seed: seed) }

    /// - Returns: `nil` unless the number is below `bound`.
    public init?(number: UInt32) {
        guard let id = RoomID(number: number) else { return nil }
        self.id = id
    }

    /// - Returns: `nil` unless the text is exactly 6 characters of the alphabet, in either case.
    public init?(_ text: some StringProtocol) {
        guard let id = RoomID(text) else { return nil }
        self.id = id
    }

    public static func random(using generator: inout some RandomNumberGenerator) -> RoomCode {
        RoomCode(number: UInt32.random(in: 0..<bound, using: &generator)).unsafelyUnwrapped
    }

    /// The six characters as ASCII bytes.
    public var ascii: [UInt8] { id.ascii }
}

extension RoomCode: CustomStringConvertible {
    public var description: String { id.description }
}
