/// A proposal that a voter has accepted.
public struct Accepted: Equatable, Sendable {
    public let ballot: Ballot
    public let view: View

    public init(ballot: Ballot, view: View) {
        self.ballot = ballot
        self.view = view
    }
}
