internal import Calls
internal import Core
internal import Game
internal import Gossip
internal import Link
internal import NIOCore
internal import RoomMessages

/// Takes a site's request to the server that owns the match's room, and repeats it through a
/// failover. A repeat does no harm, since the owner looks the ID up before it acts.
struct MatchRouter: Sendable {
    /// Longer than a failover takes, and shorter than the usual timeouts of HTTP clients.
    var timeMax = Duration.seconds(10)
    let loop: any EventLoop
    /// Sends a request to the owner of its room in the newest view, and waits at most this long.
    let send: @Sendable (MatchRequest, Duration) async -> MatchAnswer

    /// The pause before a repeat grows, because hundreds of requests may wait.
    private static let pauses = Backoff(from: .milliseconds(25), upTo: .milliseconds(200))
    /// With a million rooms, a thousandth of the codes is taken.
    private static let codesMax = 8

    func answer(_ request: MatchRequest) async -> MatchAnswer {
        let end = ContinuousClock.now + timeMax
        var request = request
        var repeats = 0
        var codes = 1
        while true {
            let pause = Self.pauses.wait(after: repeats)
            let answer = await send(request, min(end - .now, QueryLimits.answerTimeMax))
            switch answer {
            case .elsewhere(let room) where codes < Self.codesMax:
                request.room = room
                codes += 1
            // The last attempt needs time for an answer, or its timeout would hide the reason.
            case .unavailable where .now + pause + Self.pauses.longest < end:
                let timer = loop.scheduleTask(in: TimeAmount(pause)) {}
                guard (try? await timer.futureResult.get()) != nil else { return answer }
                repeats += 1
            case .created, .found, .conflict, .notFound, .elsewhere, .unavailable, .refused:
                return answer
            }
        }
    }
}

extension NodeQueries {
    func answer(_ action: MatchRequest.Action, aboutMatch id: String) async -> MatchAnswer {
        guard let view = gossip.snapshot.view else {
            return .refused("this node is not in a cluster yet")
        }
        let router = MatchRouter(loop: gossip.eventLoop) { await self.askOwner($0, within: $1) }
        return await router.answer(MatchRequest(id: id, action, lineage: view.lineage))
    }

    /// Throws while a server of the previous release would ignore what a site asks for.
    ///
    /// - Parameter subject: the start of the refusal's sentence, with its verb.
    func requireSiteExtensions(for subject: String) throws(AdminRefusal) {
        let older = gossip.snapshot.participants.first {
            $0.modes.contains(.server) && !$0.metadata.capabilities.contains(.siteExtensions)
        }
        if let older { throw .unavailable("\(subject) this release on \(older.name) too") }
    }

    private func askOwner(_ request: MatchRequest, within time: Duration) async -> MatchAnswer {
        let snapshot = gossip.snapshot
        let key = PlacementKey(code: request.room.number)
        guard let id = snapshot.view.flatMap({ Rendezvous($0).owner(of: key) }) else {
            return .unavailable("no server takes rooms")
        }
        guard let owner = snapshot[id] else {
            return .unavailable("\(snapshot.name(of: id)) is out of reach")
        }
        do throws(AdminRefusal) {
            let reply = try await ask(owner, AskMatchOwner(bytes: request.encode()), within: time)
            return (try? MatchAnswer(decoding: reply.body.span.bytes))
                ?? .refused("\(owner.name) sent an answer that this node can't read")
        } catch {
            return error.code == .unsupported ? .refused(error.reason) : .unavailable(error.reason)
        }
    }
}
