import Gossip
import JSON
import Link
import NIOCore
import Rooms

/// Lists the matches that have no result yet. Only their servers have all of them, so it asks each one.
struct RunningMatchList {
    let queries: NodeQueries

    private static let attemptTimeMax = Duration.seconds(2)
    /// Longer than a failover takes.
    private static let timeMax = Duration.seconds(8)
    private static let retryInterval = TimeAmount.milliseconds(100)

    func page(_ query: NodeQuery) async throws(AdminRefusal) -> NodeQueries.Answer {
        let limit = try StoreAnswers.limit(query.parameters)
        let (all, hasMore) = try await matches(query)
        let page = all.prefix(limit)
        var writer = JSONWriter(reserving: 4_096)
        writer.beginObject()
        writer.key("matches")
        writer.beginArray()
        for match in page { writer.raw(match.json.utf8) }
        writer.endArray()
        writer.member("cursor", encoding: hasMore || page.count < all.count ? page.last?.id : nil)
        writer.endObject()
        return (writer.bytes, queries.name)
    }

    /// The first matches in the order of their IDs, without a gap.
    func matches(_ query: NodeQuery) async throws(AdminRefusal) -> (
        matches: [RunningMatches.Match], hasMore: Bool
    ) {
        let gossip = queries.gossip
        let end = ContinuousClock.now + Self.timeMax
        while true {
            do throws(AdminRefusal) {
                let pages = try await pages(query)
                let last = pages.filter(\.hasMore).compactMap { $0.matches.last?.id }.min()
                var all = pages.flatMap(\.matches)
                if let last { all.removeAll { $0.id > last } }
                return (all.sorted { $0.id < $1.id }, last != nil)
            } catch {
                guard error.code == .unavailable, .now < end else { throw error }
            }
            try? await gossip.eventLoop.scheduleTask(in: Self.retryInterval) {}.futureResult.get()
        }
    }

    /// A match that moves could be missing or listed twice, so all servers must answer in one view.
    private func pages(_ query: NodeQuery) async throws(AdminRefusal) -> [RunningMatches] {
        let snapshot = queries.gossip.snapshot
        let moving = AdminRefusal(.unavailable, "rooms are moving to other servers")
        guard let view = snapshot.view else { throw moving }
        let servers = view.servers.compactMap { snapshot[$0.id] }
        var query = query
        query.parameters["view"] = "\(view.number)"
        var pages: [RunningMatches] = []
        for (_, answer) in await queries.askAll(servers, query, within: Self.attemptTimeMax) {
            if let page = try? RunningMatches(json: try answer.get()) { pages.append(page) }
        }
        guard pages.count == view.servers.count else { throw moving }
        return pages
    }

    func answer(_ query: NodeQuery, with rooms: RoomsService?) async -> NodeAnswer {
        var filter = RunningMatches.Filter(
            view: query.parameters["view"].flatMap { UInt64($0) } ?? 0)
        filter.user = query.parameters["user"]
        filter.pool = query.parameters["pool"]
        filter.erasesUser = query.parameters["erase"] != nil
        filter.after = query.parameters["cursor"] ?? ""
        filter.state = query.parameters["state"].flatMap { $0 == "running" ? nil : $0 }
        guard let page = try? await rooms?.matches(filter).get() else {
            return .refused(
                .unavailable, "rooms are moving to \(queries.name), or wait for the store")
        }
        return .json(page.encodedJSON)
    }
}
