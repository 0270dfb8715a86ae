internal import AdminRoutes
internal import Calls
internal import Core
internal import Game
internal import Gossip
internal import JSON
internal import RoomMessages

/// Returns the notes of one node about a room.
struct GetRoomNotes: NodeCall {
    static let topic: UInt8? = 28
    static var fields: [CallField<Self>] { [.init("code", \.code).required] }

    /// So many stay below the 256 KiB of an answer between nodes.
    private static let eventsMax = 600

    var code = ""

    func answer(on node: AdminNode) -> RoomTimeline {
        let room = RoomCode(code)
        let entries = node.journal.entries { $0.note.room == room }.suffix(Self.eventsMax)
        return RoomTimeline(events: entries.map { .init($0, on: node.name) })
    }
}

/// Lists the rooms that a failure has interrupted or ended.
struct GetInterruptedRooms: RoutedCall, NodeCall {
    struct Answer: CallAnswer, Codable {
        var rooms: [String]
        /// The nodes that did not answer.
        var missing: [String] = []
    }

    static let route = AdminRoute.report("/v1/interruptions", access: .look)
    static let topic: UInt8? = 29
    static var fields: [CallField<Self>] { [.init("at", \.at).required] }

    /// Longer than the cluster takes to declare a node failed and to report that.
    private static let spanMilliseconds: Int64 = 30_000
    /// So many of each node stay below the 256 KiB of an answer between nodes.
    private static let roomsMax = 25_000

    var at = Moment(seconds: 0)

    func forward(from node: AdminNode) async -> CallReply {
        let (answers, missing) = await node.queries.askJournals(self)
        return Answer(rooms: Set(answers.flatMap(\.rooms)).sorted(), missing: missing).reply
    }

    func answer(on node: AdminNode) -> Answer {
        let entries = node.journal.entries { entry in
            guard abs(entry.start - at.milliseconds) <= Self.spanMilliseconds else { return false }
            if case .interrupted = entry.note.event { return true }
            return entry.note.event == .ended(.lost)
        }
        return Answer(rooms: Set(entries.map(\.note.room)).prefix(Self.roomsMax).map { "\($0)" })
    }
}

extension NodeQueries {
    private static let journalTimeMax = Duration.seconds(2)

    /// Asks all servers and balancers. The missing ones include those that have failed.
    fileprivate func askJournals<Call: AdminCall>(_ call: Call) async -> (
        answers: [Call.Answer], missing: [String]
    ) {
        let snapshot = gossip.snapshot
        let members = snapshot.members.filter {
            $0.modes != .scaler && $0.status != .left && !snapshot.isOfOtherCluster($0)
        }
        let results = await askAll(
            members.filter(\.status.isPresent), call, within: Self.journalTimeMax)
        let answers = results.compactMap { result in
            (try? result.answer.get()).map { (result.node, $0) }
        }
        return (answers.map(\.1), Set(members.map(\.name)).subtracting(answers.map(\.0)).sorted())
    }

    func timeline(of code: RoomCode) async -> RoomTimeline {
        let (answers, missing) = await askJournals(GetRoomNotes(code: code.description))
        return RoomTimeline(
            events: answers.flatMap(\.events).sorted { $0.at < $1.at }, missing: missing)
    }

    /// The room of a match; nil if there is no such match.
    func room(ofMatch id: String) async throws(AdminRefusal) -> RoomCode? {
        guard id.utf8.count <= MatchOrder.idBytesMax else { return nil }
        if id.hasPrefix("~") { return MatchRequest(id: id, .get, lineage: 0).room }
        switch await answer(.get, aboutMatch: id) {
        case .found(let json), .created(let json):
            return (try? JSONValue.parse(json))?["room"]?.string.flatMap { RoomCode($0) }
        case .unavailable(let reason), .refused(let reason): throw .unavailable(reason)
        case .notFound, .conflict, .elsewhere: return nil
        }
    }
}
