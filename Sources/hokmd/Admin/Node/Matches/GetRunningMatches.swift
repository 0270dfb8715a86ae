internal import Calls
internal import Gossip
package import Rooms

/// Returns a page of a server's matches that have no result yet.
struct GetRunningMatches: NodeCall {
    static let topic: UInt8? = 18
    static var fields: [CallField<Self>] {
        [
            .init("user", \.user), .init("pool", \.pool), .init("state", \.state),
            .init("cursor", \.cursor), .init("erase", \.erasesUser), .init("view", \.view),
        ]
    }

    private static let attemptTimeMax = Duration.seconds(2)
    /// Longer than a failover takes.
    private static let timeMax = Duration.seconds(8)

    var user: String?
    var pool: String?
    var state = ListMatches.State.running
    var cursor: String?
    var erasesUser = false
    var view: UInt64 = 0

    func answer(on node: AdminNode) async throws -> RunningMatches {
        var filter = RunningMatches.Filter(view: view)
        filter.user = user
        filter.pool = pool
        filter.erasesUser = erasesUser
        filter.after = cursor ?? ""
        filter.state = state == .running ? nil : state.rawValue
        guard let page = try? await node.parts.rooms?.matches(filter).get() else {
            throw AdminRefusal.unavailable(
                "rooms are moving to \(node.name), or wait for the store")
        }
        return page
    }

    /// The first matches of the cluster in the order of their IDs, without a gap.
    func ofAllServers(_ queries: NodeQueries) async throws(AdminRefusal)
        -> (matches: [RunningMatches.Match], hasMore: Bool)
    {
        let pages = try await queries.repeating(for: Self.timeMax) { () throws(AdminRefusal) in
            try await self.pages(queries)
        }
        let last = pages.filter(\.hasMore).compactMap { $0.matches.last?.id }.min()
        var all = pages.flatMap(\.matches)
        if let last { all.removeAll { $0.id > last } }
        return (all.sorted { $0.id < $1.id }, last != nil)
    }

    /// A match that moves could be missing or listed twice, so all servers must answer in one view.
    private func pages(_ queries: NodeQueries) async throws(AdminRefusal) -> [RunningMatches] {
        let snapshot = queries.gossip.snapshot
        let servers = snapshot.view?.servers.compactMap { snapshot[$0.id] } ?? []
        guard let view = snapshot.view, servers.count == view.servers.count else {
            throw .unavailable("rooms are moving to other servers")
        }
        var call = self
        call.view = view.number
        let answers = await queries.askAll(servers, call, within: Self.attemptTimeMax)
        return try answers.map { each throws(AdminRefusal) in try each.answer.get() }
    }
}

extension RunningMatches: CallAnswer {}
