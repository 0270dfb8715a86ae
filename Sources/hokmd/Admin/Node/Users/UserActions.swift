import Calls
import Core
import Platform
import PlayerProtocol
import StoreMessages
import Text

/// Carries out a site's requests about a user, from the node whose admin port has received them.
struct UserActions {
    let queries: NodeQueries

    private static let noticeTimeMax = Duration.seconds(1)
    /// It leaves time for the answer.
    private static let erasingTimeMax = Duration.seconds(15)

    func remove(_ user: String) async throws(AdminRefusal) -> String {
        try await revokeTokens(
            Revocations.digest(of: user), "the user is removed, and earlier tokens are refused")
    }

    func mute(_ user: String) async throws(AdminRefusal) -> String {
        try queries.requireSiteExtensions(for: "a mute needs")
        return try await revokeTokens(
            Revocations.chatDigest(of: user), "the user is muted with all earlier tokens")
    }

    /// A token's `iat` is a time of the site's clock. So the revocation also covers the time by which that
    /// clock may be ahead, unless the balancers' tokens show that it is not (docs/decisions/game.md#removed-users).
    ///
    /// - Parameter done: the start of the report.
    private func revokeTokens(_ digest: UInt64, _ done: String) async throws(AdminRefusal) -> String
    {
        let now = UInt64(clamping: SystemClock.seconds)
        var outcome = try await revoke(digest, until: now)
        let end = outcome.latestIssue ?? now + SiteClock.leewaySeconds
        var text = done
        if end > now {
            outcome = try await revoke(digest, until: end)
            text +=
                ", also with an iat up to \(end - now) s from now, since the site's clock may be ahead"
        }
        guard !outcome.silent.isEmpty else { return text }
        return
            "\(text); \(outcome.silent.joined(separator: ", ")) will follow when the store is reachable"
    }

    /// Stores a revocation, and sends it to all nodes.
    private func revoke(_ digest: UInt64, until time: UInt64) async throws(AdminRefusal)
        -> (latestIssue: UInt64?, silent: [String])
    {
        let revocation = Revocation(user: digest, time: time)
        _ = try await queries.ask(StoreRevocation(revocation))
        let nodes = queries.gossip.snapshot.participants.filter { $0.modes != [.scaler] }
        let answers = await queries.askAll(
            nodes, AnnounceRevocation(revocation), within: Self.noticeTimeMax)
        let times = answers.compactMap { try? $0.answer.get().latestIssue }
        return (times.max(), answers.filter { (try? $0.answer.get()) == nil }.map(\.node))
    }

    /// The rooms go first, so that none makes a new event about the user. The site must get each
    /// event as it was made, so one that is on its way does not change.
    func erase(_ user: String) async throws(AdminRefusal) -> String {
        // The first round changes nothing, so that a refusal takes the user from no table.
        for erases in [false, true] {
            let running = try await GetRunningMatches(user: user, erasesUser: erases).ofAllServers(
                queries)
            guard running.matches.isEmpty else {
                throw AdminRefusal(
                    .conflict,
                    "the user has a match without a result; repeat this when it has ended")
            }
        }
        try await discardFormerCopies()
        var call = EraseEvents(user: user)
        var count = 0
        var undelivered = 0
        let end = ContinuousClock.now + Self.erasingTimeMax
        repeat {
            let step = try await queries.ask(call)
            guard .now < end else {
                throw AdminRefusal(.unavailable, "not all events are erased yet; repeat this")
            }
            count += step.count
            undelivered += step.undelivered
            call.undelivered = undelivered == 0 ? nil : undelivered
            call.time = step.time
            call.key = step.key
        } while call.key != nil
        let done = "the user is erased from \(Quantities.counted(count, "event"))"
        guard undelivered == 0 else {
            throw AdminRefusal(
                .conflict,
                "\(done), but not from \(undelivered) that the site has not accepted; repeat this when it has"
            )
        }
        return done
    }

    /// A node that does not answer does the same when it finds the erasure in the store.
    private func discardFormerCopies() async throws(AdminRefusal) {
        let notice = AnnounceRevocation(.erasureRecord)
        for (_, answer) in await queries.askAll(queries.gossip.snapshot.participants, notice) {
            guard case .failure(let refusal) = answer, refusal.code == .conflict else { continue }
            throw AdminRefusal(.unavailable, "\(refusal.reason); repeat this")
        }
    }
}
