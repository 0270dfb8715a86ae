internal import Calls

/// The answer to `/v1/rooms`: each room of this node, and the number of rooms on each other server.
package struct RoomsReport: CallAnswer, Codable {
    /// The number of rooms on another server, by its latest load report. It is up to a second old.
    package struct Elsewhere: Codable, Sendable {
        package var node: String
        package var rooms: Int
        /// The first of these rooms; nil unless the request was forwarded, and the server has answered.
        package var listed: [RoomReport]?
    }

    /// The number of rooms in the cluster.
    package var total: Int
    /// The number of rooms on this node, including those that the list omits.
    package var here: Int
    package var rooms: [RoomReport]
    package var elsewhere: [Elsewhere]
    /// The servers that have failed and still own rooms, which no number here includes.
    package var missing: [String]?
}

/// One room: its servers and the state of its match, without cards and names.
///
/// The state is nil if another server has the room and was not asked, or did not answer. The placement
/// then shows which server would own the room, but not whether the room exists.
package struct RoomReport: CallAnswer, Codable {
    package var room: String
    package var owner: String
    /// The first of `successors`, which are the servers with copies.
    package var successor: String?
    package var successors: [String]
    package var epoch: UInt64?
    package var version: UInt64?
    /// `waiting`, `choosing_trump`, `playing`, `over`, or `ended` for a room that has only a timeline.
    package var phase: String?
    package var players: Int?
    package var bots: Int?
    package var spectators: Int?
    /// Why the room is paused; nil if it is not.
    package var paused: String?
    /// Nil unless it was asked for.
    package var timeline: RoomTimeline?
}
