internal import AdminRoutes
internal import Calls
internal import Core
internal import Gossip
internal import JSON
internal import Keys
internal import PlayerProtocol
internal import RoomMessages

extension NodeCalls {
    static let matches: [any NodeCall.Type] = [
        GetMatch.self, OrderMatch.self, CancelMatch.self, GetMatchRecord.self, AskMatchOwner.self,
        GetReplayKey.self, ListMatches.self, GetRunningMatches.self, WithdrawEntry.self,
    ]
}

/// A site's call about one match. It goes to the server that has the match, or would get it.
protocol MatchCall: RoutedCall, NodeCall where Answer == CallReply {
    var id: String { get set }
    var action: MatchRequest.Action { get }
    /// The response to the match as its server has it.
    func shown(_ match: [UInt8]) throws(AdminRefusal) -> [UInt8]
}

extension MatchCall {
    static var fields: [CallField<Self>] {
        [.init("id", \.id, mustBe: SiteID.form, where: isID).required.audited(.subject)]
    }

    private static func isID(_ text: String) -> Bool {
        // Only the servers give IDs that begin with `~`, to matches that were not ordered.
        text.utf8.count <= SiteID.bytesMax
            && SiteID.isValid(text.dropFirst(route.method != .put && text.hasPrefix("~") ? 1 : 0))
    }

    func shown(_ match: [UInt8]) throws(AdminRefusal) -> [UInt8] { match }

    func answer(on node: AdminNode) async throws -> CallReply {
        try reply(to: await node.queries.answer(action, aboutMatch: id))
    }

    func reply(to answer: MatchAnswer) throws(AdminRefusal) -> CallReply {
        switch answer {
        case .found(let json): return CallReply(try shown(json))
        case .created(let json):
            var reply = CallReply(json)
            reply.isCreated = true
            return reply
        case .conflict(let reason): throw .conflict(reason)
        case .notFound: throw AdminRefusal(.notFound, "there is no match \(id)")
        case .unavailable(let reason), .refused(let reason): throw .unavailable(reason)
        case .elsewhere: throw .unavailable("the room codes for this ID are in use by other rooms")
        }
    }
}

struct GetMatch: MatchCall {
    static let route = AdminRoute.report("/v1/matches/{id}", access: .site)

    var id = ""
    let action = MatchRequest.Action.get
}

/// Orders are too many for the audit log, and the store has them.
struct OrderMatch: MatchCall {
    static let route = AdminRoute(.put, "/v1/matches/{id}", access: .site)

    var id = ""
    var action = MatchRequest.Action.get

    mutating func readDocument(_ body: [UInt8]) throws(AdminRefusal) {
        action = .order(try MatchOrder(json: body))
    }

    func answer(on node: AdminNode) async throws -> CallReply {
        if case .order(let order) = action, order.terms != order.terms.untagged {
            try node.queries.requireSiteExtensions(for: "an order's title and time_limit need")
        }
        return try reply(to: await node.queries.answer(action, aboutMatch: id))
    }
}

struct CancelMatch: MatchCall {
    static let route = AdminRoute(
        .delete, "/v1/matches/{id}", access: .site, action: "match cancel")

    var id = ""
    let action = MatchRequest.Action.cancel
}

/// Returns the file with which `hokmd verify` checks a match.
struct GetMatchRecord: MatchCall {
    static let route = AdminRoute.report("/v1/matches/{id}/record", access: .site)

    var id = ""
    let action = MatchRequest.Action.get

    func shown(_ match: [UInt8]) throws(AdminRefusal) -> [UInt8] {
        let ended = try EndedMatch(match, id: id)
        return ended.record.file(result: ended.text)
    }
}

/// Returns the key with which the game's page shows the record of a match.
struct GetReplayKey: MatchCall {
    static let route = AdminRoute.report("/v1/matches/{id}/replay", access: .site)

    var id = ""
    let action = MatchRequest.Action.get

    func answer(on node: AdminNode) async throws -> CallReply {
        let match = try reply(to: await node.queries.answer(action, aboutMatch: id))
        _ = try EndedMatch(match.body, id: id)
        guard let tokens = try await node.gossip.keyring().seatTokens else {
            throw AdminRefusal.unavailable("this node has no locked memory left")
        }
        let answer: JSONValue = ["replay": .string(ReplayKey(match: id).sealed(by: tokens))]
        return CallReply(answer.bytes)
    }
}

/// Takes an encoded `MatchRequest` to a server. The answer is an encoded `MatchAnswer`.
struct AskMatchOwner: BinaryCall, NodeCall {
    static let topic: UInt8? = 255

    var bytes: [UInt8] = []

    func answer(on node: AdminNode) async throws -> CallReply {
        guard let request = try? MatchRequest(decoding: bytes.span.bytes) else {
            throw AdminRefusal(.unsupported, "\(node.name) can't read the request")
        }
        let answer = await node.parts.rooms?.answer(request)
        return CallReply((answer ?? .unavailable("\(node.name) is starting")).encode())
    }
}
