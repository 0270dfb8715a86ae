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

    /// Nil while rooms are moving to this server, so that some may be missing.
    package init?(_ filter: Filter, in manager: borrowing RoomManager) {
        guard manager.map.number == filter.view, manager.cluster.hasAnnouncedView,
            manager.takeovers.pending.isEmpty
        else { return nil }
        let found = manager.rooms.all.values.compactMap { running -> (String, ReplicatedRoom)? in
            // The site must not read of an order or a result before the store has it.
            guard running.room.state.hasOpenMatch, running.room.state.site?.heldRevision == nil,
                filter.user.map({ Self.has($0, running.room.state) }) ?? true,
                filter.pool == nil
                    || filter.pool
                        == MatchJSON.pool(
                            of: running.room.state.matchNumber, in: running.room.state),
                filter.state == nil || filter.state == MatchJSON.state(of: running.room.state)
            else { return nil }
            return (MatchJSON.id(of: running.room.state), running)
        }.filter { $0.0 > filter.after }.sorted { $0.0 < $1.0 }
        matches = found.prefix(Self.countMax).map { id, running in
            Match(id: id, json: String(decoding: MatchJSON.open(running.room.state), as: UTF8.self))
        }
        hasMore = found.count > matches.count
    }

    static func has(_ user: String, _ room: borrowing RoomState) -> Bool {
        MatchJSON.places(of: room).contains { place in
            [place.person, place.replacedBy].contains {
                $0?.user?.utf8.elementsEqual(user.utf8) == true
            }
        }
    }
}
