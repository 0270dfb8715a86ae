package import Calls
package import Gateway
internal import Gossip
internal import Keys
internal import PlayerProtocol
internal import RoomMessages
internal import Synchronization

/// Answers the requests that the holders of a `ReplayKey` send to the player port.
package final class ReplayDesk: Sendable {
    private let queries: NodeQueries
    private let running = Atomic(0)

    /// Each request takes a place in the links' queues, and plays a whole match again.
    private static let runningMax = 8

    package init(_ queries: NodeQueries) { self.queries = queries }

    package func answer(_ request: ReplayRequest) async -> ReplayRequest.Answer {
        defer { running.subtract(1, ordering: .relaxed) }
        guard running.add(1, ordering: .relaxed).newValue <= Self.runningMax,
            let tokens = try? await queries.gossip.keyring().seatTokens
        else { return .unavailable }
        guard let key = ReplayKey(request.key, openedBy: tokens) else { return .notFound }
        var action = MatchRequest.Action.get
        if let complaint = request.complaint {
            guard let seat = key.seat else { return .notFound }
            action = .report(complaint, by: seat)
        }
        switch await queries.answer(action, aboutMatch: key.match) {
        case .found where request.complaint != nil: return .reported
        case .found(let match):
            return (try? EndedMatch(match, id: key.match)).map { .record($0.fileForPlayers) }
                ?? .notFound
        case .notFound, .created, .conflict: return .notFound
        case .elsewhere, .unavailable, .refused: return .unavailable
        }
    }
}
