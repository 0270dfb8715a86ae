package import JSON
package import NIOCore
package import Referee

/// A match that a site has ordered. It records what its simulated players see.
package protocol TableOrder: Sendable {
    var room: String { get }
    /// A signed token for each player.
    var tokens: [String] { get }
    /// When a player sent the last move.
    var lastMove: NIODeadline { get set }

    mutating func record(_ message: JSONValue, of viewer: Int)
    mutating func conclude(by referee: MatchReferee)
}
