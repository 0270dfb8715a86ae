/// A number for each team, such as tricks or points.
public struct TeamCounts: Hashable, Sendable {
    public var even: Int
    public var odd: Int
    /// Only with three players.
    public var third: Int?

    public init(even: Int = 0, odd: Int = 0, third: Int? = nil) {
        self.even = even
        self.odd = odd
        self.third = third
    }

    public var total: Int { even + odd + (third ?? 0) }
    public var highest: Int { max(even, odd, third ?? 0) }

    public subscript(team: Team) -> Int {
        get {
            switch team {
            case .even: even
            case .odd: odd
            case .third: third ?? 0
            }
        }
        set {
            switch team {
            case .even: even = newValue
            case .odd: odd = newValue
            case .third: third = newValue
            }
        }
    }
}
