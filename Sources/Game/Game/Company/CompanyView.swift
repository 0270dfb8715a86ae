/// What clients see of a table in addition to `TableView`.
public struct CompanyView: Sendable {
    public let options: TableOptions
    public let match: Int
    public let host: Seat?
    public let ready: [Seat]
    public let isPaused: Bool
    /// The finished and the void hands of this match, in the order of their numbers.
    public let hands: [FinishedHand]
    /// The time until the rematch, while its countdown runs.
    public let startsIn: Milliseconds?

    /// - Returns: `nil` for a table without a company.
    public init?(_ table: Table, startsIn: Milliseconds?) {
        guard let company = table.position.company else { return nil }
        options = company.identity.options
        match = company.match
        host = table.position.hostSeat
        ready = table.position.readySeats
        isPaused = table.position.isPaused
        hands = table.position.isWaiting ? [] : table.log.hands
        self.startsIn = startsIn
    }
}
