/// The players who win together. Of four, partners sit opposite each other: team 0 has the even
/// seats, team 1 the odd ones. Of two or three, each seat is a team (`Variant.team(of:)`).
public enum Team: UInt8, Sendable {
    case even, odd, third

    public var index: Int { Int(rawValue) }
    /// The opponents, in a game of two teams.
    public var other: Team { self == .even ? .odd : .even }
}
