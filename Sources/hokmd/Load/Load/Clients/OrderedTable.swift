package import JSON
package import NIOCore
internal import Referee

/// A match that a site has ordered, and what its simulated players have seen of it.
package struct OrderedTable: Sendable {
    let room: String
    /// A signed token for each player.
    let tokens: [String]
    /// The level of the protocol.
    let level: Int

    /// The seat of each player.
    package private(set) var seats: [Int?] = []
    /// The referee's final score; nil if the players did not see the end.
    package private(set) var score: [Int]?
    /// The hands whose end a player saw, by their number, in the form of a result.
    package private(set) var hands: [Int: JSONValue] = [:]
    /// When a player sent the last move.
    package internal(set) var lastMove = NIODeadline.distantPast
    /// The present hand, as each player knows it.
    private var deals: [JSONValue]

    package init(room: String, tokens: [String], level: Int = 1) {
        self.room = room
        self.tokens = tokens
        self.level = level
        deals = tokens.map { _ in .object([]) }
    }

    mutating func record(_ message: JSONValue, of viewer: Int) {
        func copy(_ keys: String..., from source: JSONValue?) {
            for key in keys { deals[viewer][key] = source?[key] }
        }
        if let state = message["state"], !state.isNull {
            copy("hand", "hakem", "commitment", from: state)
        }
        for event in message["events"]?.array ?? [] {
            switch event["type"]?.string {
            case "hakem": deals[viewer]["hakem"] = event["seat"]
            case "deal": copy("hand", "commitment", from: event)
            case "hand":
                copy("winner", "kot", "points", from: event)
                copy("seed", from: event["reveal"])
                hands[deals[viewer]["hand"]?.int ?? 0] = deals[viewer]
            default: break
            }
        }
    }

    mutating func conclude(by referee: MatchReferee) {
        seats = tokens.indices.map(referee.seat)
        score = referee.isOver ? referee.score : nil
    }
}
