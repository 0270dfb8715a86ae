package import JSON
import Load
package import NIOCore
package import Referee

/// A match that a site has ordered, and what its simulated players have seen of it.
package struct OrderedTable: TableOrder {
    package let room: String
    package let tokens: [String]

    /// The seat of each player.
    package private(set) var seats: [Int?] = []
    /// The referee's final score; nil if the players did not see the end.
    package private(set) var score: [Int]?
    /// The hands whose end a player saw, by their number, in the form of a result.
    package private(set) var hands: [Int: JSONValue] = [:]
    package var lastMove = NIODeadline.distantPast
    /// The present hand, as each player knows it.
    private var deals: [JSONValue]

    init(room: String, tokens: [String]) {
        self.room = room
        self.tokens = tokens
        deals = tokens.map { _ in .object([]) }
    }

    package mutating func record(_ message: JSONValue, of viewer: Int) {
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

    package mutating func conclude(by referee: MatchReferee) {
        seats = tokens.indices.map(referee.seat)
        score = referee.isOver ? referee.score : nil
    }
}
