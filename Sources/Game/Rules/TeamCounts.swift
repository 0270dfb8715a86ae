/// A number for each of the two teams, such as tricks or points.
public struct TeamCounts: Hashable, Sendable {
    public var even = 0
    public var odd = 0

    public init(even: Int = 0, odd: Int = 0) {
        self.even = even
        self.odd = odd
    }

    public subscript(team: Team) -> Int {
        get { team == .even ? even : odd }
        set { if team == .even { even = newValue } else { odd = newValue } }
    }
}
