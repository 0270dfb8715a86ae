import Admin
import JSON
import Link
import Platform
import PlayerProtocol
import Policy
import Rooms
import StoreMessages
import Text
import YAML

/// Carries out a site's orders about a user, from the node whose admin port has received them.
struct UserOrders {
    let queries: NodeQueries

    private static let noticeTimeMax = Duration.seconds(1)
    /// It leaves time for the answer.
    private static let erasingTimeMax = Duration.seconds(15)

    func remove(_ user: String) async throws(AdminRefusal) -> String {
        let revocation = Revocation(
            user: Revocations.digest(of: user), time: UInt64(clamping: SystemClock.seconds))
        _ = try await StoreQueries(queries: queries).ask(revocation.query(.revoke))
        let nodes = queries.gossip.snapshot.participants.filter { $0.modes != [.scaler] }
        let silent = await queries.askAll(
            nodes, revocation.query(.revoked), within: Self.noticeTimeMax
        )
        .filter { (try? $0.answer.get()) == nil }.map(\.node)
        let rest = "; \(silent.joined(separator: ", ")) will follow when the store is in reach"
        return "the user is removed, and earlier tokens are refused" + (silent.isEmpty ? "" : rest)
    }

    /// The site must get each result as it was made, so only delivered events change.
    func erase(_ user: String) async throws(AdminRefusal) -> String {
        let running = try await RunningMatchList(queries: queries).matches(
            NodeQuery(.runningMatches, ["user": user]))
        guard running.matches.isEmpty else {
            throw AdminRefusal(
                .conflict, "the user has a match without a result; repeat this when it has ended")
        }
        var query = NodeQuery(.erase, ["user": user])
        var count = 0
        var undelivered = 0
        let end = ContinuousClock.now + Self.erasingTimeMax
        repeat {
            let answer = try await StoreQueries(queries: queries).ask(query)
            guard let step = try? UserActions.Erased(json: answer.json), .now < end else {
                throw AdminRefusal(.unavailable, "not all events are erased yet; repeat this")
            }
            count = count + step.count
            undelivered = undelivered + step.undelivered
            query.parameters["time"] = step.time.map(String.init)
            query.parameters["key"] = step.key
        } while query.parameters["key"] != nil
        let done = "the user is erased from \(Quantities.counted(count, "event"))"
        guard undelivered == 0 else {
            throw AdminRefusal(
                .conflict,
                "\(done), but not from \(undelivered) that the site has not accepted; repeat this when it has"
            )
        }
        return done
    }
}
