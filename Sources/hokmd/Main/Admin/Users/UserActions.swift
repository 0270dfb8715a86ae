import Core
import JSON
import Link
import Rooms
import StoreMessages
import StoreRuntime

/// Answers the queries about users with the store, on its primary.
struct UserActions {
    /// The outcome of one step of an erasure.
    struct Erased: Codable {
        var count = 0
        /// The events that must stay as they are, because they are on their way to the site.
        var undelivered = 0
        /// The position of the last event, if more may follow.
        var time: UInt64?
        var key: String?
    }

    let store: StoreService

    static let revocationsPerPage = 2_000
    /// Players wait for the store, so it must not work on one commit for long.
    private static let eventsPerStep = 100

    func answer(_ query: NodeQuery) async throws -> NodeAnswer {
        if query.topic == .erase { return .json(try await erase(query.parameters).encodedJSON) }
        guard let revocation = Revocation(query) else { return .refused(.invalid, "no revocation") }
        if query.topic == .revoke {
            try await store.submit([.revoke(revocation)])
            return .json(Array("{}".utf8))
        }
        // A revocation that is not committed yet does no harm, so this needs no barrier.
        guard store.status.servingView != nil else {
            throw StoreFailure("the store does not serve")
        }
        let page = try await store.read { reader throws(StoreFailure) in
            try reader.revocations(after: revocation, limit: Self.revocationsPerPage)
        }
        return .json(page.encodedJSON)
    }

    private func erase(_ parameters: [String: String]) async throws -> Erased {
        // That disk would get the erasure only after the answer, and its refill would begin anew.
        guard store.status.learners.isEmpty else {
            throw StoreFailure("a disk is catching up with the store; repeat this")
        }
        let user = parameters["user"] ?? ""
        let start = EventPosition(
            time: parameters["time"].flatMap { UInt64($0) } ?? 0, key: parameters["key"] ?? "")
        let events = try await store.committed {
            try await store.read { reader throws(StoreFailure) in
                try reader.events(
                    of: user, after: start, resultsOnly: false, limit: Self.eventsPerStep)
            }
        }.map(\.entry)
        let commands: [StoreCommand] = events.compactMap { event in
            Erasure.data(event.data, without: user).map {
                .amend(event.key, former: ShortHash.number(of: event.data), $0)
            }
        }
        let count = try await store.submit(commands).count { $0 == .done }
        let last = events.count == Self.eventsPerStep ? events.last : nil
        if last == nil, count == commands.count { try await store.submit([.revoke(.erasureMark)]) }
        return Erased(
            count: count, undelivered: commands.count - count, time: last?.time, key: last?.key)
    }
}
