internal import Core
internal import Game

/// The running matches of pools, as their servers have reported them to the matchmaker.
struct PoolMatches {
    private var matches: [RoomCode: (users: [UInt64], server: NodeID)] = [:]
    /// By the users' digests.
    private var rooms: [UInt64: RoomCode] = [:]
    /// The matches whose end may never be reported, with the time at which they are forgotten.
    private var doubted: [RoomCode: Instant?] = [:]

    /// Longer than a failover, after which the new owner reports the match again.
    private static let doubtedMax = Duration.seconds(10)

    func room(of user: UInt64) -> RoomCode? { rooms[user] }

    /// - Parameter users: none if the match has ended.
    mutating func record(_ users: [UInt64], in room: RoomCode, on server: NodeID) {
        forget(room)
        guard !users.isEmpty else { return }
        matches[room] = (users, server)
        for user in users { rooms[user] = room }
    }

    mutating func doubt(where isDoubted: (RoomCode, _ server: NodeID) -> Bool) {
        for (room, match) in matches
        where isDoubted(room, match.server) && !doubted.keys.contains(room) {
            doubted[room] = .some(nil)
        }
    }

    mutating func expire(now: Instant) {
        for (room, end) in doubted {
            if end == nil { doubted[room] = now + Self.doubtedMax }
            if now.hasReached(end) { forget(room) }
        }
    }

    private mutating func forget(_ room: RoomCode) {
        for user in matches.removeValue(forKey: room)?.users ?? [] where rooms[user] == room {
            rooms[user] = nil
        }
        doubted.removeValue(forKey: room)
    }
}
