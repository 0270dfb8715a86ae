/// The answer to `/v1/rooms`: each room of this node, and the number of rooms on each other server.
struct RoomsReport: Codable {
    /// The number of rooms on another server, by its latest load report. It is up to a second old.
    struct Elsewhere: Codable {
        var node: String
        var rooms: Int
        /// The first of these rooms; nil unless the request was forwarded, and the server has answered.
        var listed: [RoomReport]?
    }

    /// The number of rooms in the cluster.
    var total: Int
    /// The number of rooms on this node, including those that the list omits.
    var here: Int
    var rooms: [RoomReport]
    var elsewhere: [Elsewhere]
}

/// One room: its servers and the state of its match, without cards and names.
///
/// The state is nil if another server has the room and was not asked, or did not answer. The placement
/// then shows which server would own the room, but not whether the room exists.
struct RoomReport: Codable {
    var room: String
    var owner: String
    /// The first of `successors`, which are the servers with copies.
    var successor: String?
    var successors: [String]
    var epoch: UInt64?
    var version: UInt64?
    /// `waiting`, `choosing_trump`, `playing`, `over`.
    var phase: String?
    var players: Int?
    var bots: Int?
    var spectators: Int?
    /// Why the room is paused; nil if it is not.
    var paused: String?
}
