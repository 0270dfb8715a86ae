import JSON

/// The person or bot that has a seat.
public struct SeatHolder: Equatable, Sendable {
    public let name: String
    public let isBot: Bool
    let picture: Int?
    public private(set) var isOnline = true
    /// Whether a bot plays for this person.
    public private(set) var hasStandIn = false
    /// Whether a watcher may take the seat.
    public private(set) var isOpen = true
    /// The player left, and no event has named a successor yet.
    var hasLeft = false

    /// Reads a `seated` event, or a seat of a `state`.
    init?(_ value: JSONValue) {
        guard let name = value["name"]?.string, let isBot = value["bot"]?.bool else { return nil }
        self.name = name
        self.isBot = isBot
        picture = value["picture"]?.int
        applyPresence(value)
    }

    mutating func applyPresence(_ value: JSONValue) {
        guard !isBot else { return }
        isOnline = value["online"] != false
        hasStandIn = value["stand_in"] == true
        isOpen = value["open"] == true
    }
}
