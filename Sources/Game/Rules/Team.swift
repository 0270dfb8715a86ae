/// Two partners, who sit opposite each other: team 0 has the even seats, team 1 the odd ones.
public enum Team: UInt8, CaseIterable, Sendable {
    case even, odd

    public var index: Int { Int(rawValue) }
    public var other: Team { self == .even ? .odd : .even }
}
