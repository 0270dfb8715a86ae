/// A place at the table, 0…3. Play goes counter-clockwise: seat + 1 is to the right of a seat.
public struct Seat: Hashable, Comparable, Sendable {
    public let rawValue: UInt8

    /// - Returns: `nil` outside of 0…3.
    public init?(_ index: Int) {
        guard (0..<4).contains(index) else { return nil }
        rawValue = UInt8(index)
    }

    /// The low two bits of `index` as a seat.
    init(wrapping index: UInt8) { rawValue = index & 3 }

    public static let all: [Seat] = (0..<4).map { Seat(wrapping: $0) }

    public var index: Int { Int(rawValue) }
    /// The player to the right, whose turn comes next.
    public var next: Seat { Seat(wrapping: rawValue + 1) }
    public var partner: Seat { Seat(wrapping: rawValue + 2) }
    public var team: Team { rawValue & 1 == 0 ? .even : .odd }

    /// The seat `count` turns after this one.
    public func advanced(by count: Int) -> Seat {
        Seat(wrapping: UInt8(truncatingIfNeeded: Int(rawValue) + count))
    }

    public static func < (left: Seat, right: Seat) -> Bool { left.rawValue < right.rawValue }
}

/// The players who win together. Of four, partners sit opposite each other: team 0 has the even
/// seats, team 1 the odd ones. Of two or three, each seat is a team (`Variant.team(of:)`).
public enum Team: UInt8, Sendable {
    case even, odd, third

    public var index: Int { Int(rawValue) }
    /// The opponents, in a game of two teams.
    public var other: Team { self == .even ? .odd : .even }
}
