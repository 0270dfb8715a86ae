internal import Core
internal import Game

/// A page of the matches on one server that have no result yet, in the order of their IDs.
package struct RunningMatches: Codable, Sendable {
    package struct Match: Codable, Sendable {
        package let id: String
        /// As text, because `ref` must return byte for byte.
        package let json: String
    }

    package struct Filter: Sendable {
        /// The number of the view in which the server must answer.
        let view: UInt64
        package var user: String?
        /// Whether the server first erases that user from the rooms in which the user has no such match.
        package var erasesUser = false
        package var pool: String?
        /// `waiting` or `playing`; nil for both.
        package var state: String?
        package var after = ""

        package init(view: UInt64) { self.view = view }
    }

    package var matches: [Match] = []
    package var hasMore = false

    /// The pages of the largest matches, with escapes, still fit into the answer to a query.
    private static let countMax = 40

    /// The open matches of a server in the order of their IDs, as of the latest first page. The later pages reuse it,
    /// so they may lack a match that has opened since their list began.
    package struct Index {
        fileprivate var view: UInt64?
        fileprivate var matches: [(id: String, room: RoomCode)] = []

        package init() {}
    }

    /// Nil while rooms are moving to this server, so that some may be missing.
    package init?(_ filter: Filter, in manager: borrowing RoomManager, _ index: inout Index) {
        guard manager.map.number == filter.view, manager.cluster.hasAnnouncedView,
            manager.takeovers.pending.isEmpty
        else { return nil }
        let rooms = manager.rooms.all
        let sorted: [(id: String, room: RoomCode)]
        if let user = filter.user {
            sorted = Self.sorted(rooms.filter { Self.has(user, $1.room.state) })
        } else {
            if filter.after.isEmpty || index.view != filter.view {
                index.matches = Self.sorted(rooms)
                index.view = filter.view
            }
            sorted = index.matches
        }
        for (id, code) in sorted.suffix(fromFirst: { $0.id > filter.after }) {
            guard let running = rooms[code], Self.admits(filter, running.room.state),
                MatchJSON.id(of: running.room.state) == id
            else { continue }
            hasMore = matches.count == Self.countMax
            if hasMore { return }
            let json = String(decoding: MatchJSON.open(running.room.state), as: UTF8.self)
            matches.append(Match(id: id, json: json))
        }
    }

    private static func sorted(_ rooms: [RoomCode: ReplicatedRoom]) -> [(
        id: String, room: RoomCode
    )] {
        rooms.filter { $1.room.state.hasOpenMatch }
            .map { (id: MatchJSON.id(of: $1.room.state), room: $0) }.sorted { $0.id < $1.id }
    }

    private static func admits(_ filter: Filter, _ room: borrowing RoomState) -> Bool {
        // The site must not read of an order or a result before the store has it.
        guard room.hasOpenMatch, room.site?.heldRevision == nil else { return false }
        if let pool = filter.pool, pool != MatchJSON.pool(of: room.matchNumber, in: room) {
            return false
        }
        guard let state = filter.state else { return true }
        return state == MatchJSON.state(of: room)
    }

    static func has(_ user: String, _ room: borrowing RoomState) -> Bool {
        MatchJSON.places(of: room).contains { place in
            [place.person, place.replacedBy].contains {
                $0?.user?.utf8.elementsEqual(user.utf8) == true
            }
        }
    }
}
