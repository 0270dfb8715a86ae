internal import JSON
internal import Link
internal import RoomMessages
internal import URLs

/// A site's request about one match.
struct MatchRoute: Hashable, Sendable {
    private let id: String
    private let method: AdminRequest.Method
    private let body: [UInt8]
    private let wantsRecord: Bool

    /// - Parameter name: the ID in the path.
    init(_ request: AdminRequest, name: String, wantsRecord: Bool = false) throws(AdminRequestError)
    {
        guard ([.get, .head] + (wantsRecord ? [] : [.put, .delete])).contains(request.method) else {
            throw .method(wantsRecord ? "GET, HEAD" : "GET, HEAD, PUT, DELETE")
        }
        self.wantsRecord = wantsRecord
        id = PercentEncoding.decode(name[...])
        method = request.method
        body = request.body
        // Only the servers give IDs that begin with `~`, to matches that were not ordered.
        let chosen = id.utf8.dropFirst(method != .put && id.hasPrefix("~") ? 1 : 0)
            .map { Character(Unicode.Scalar($0)) }
        guard id.utf8.count <= MatchOrder.idBytesMax, chosen.contains(where: { $0 != "." }),
            chosen.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "_.:-".contains($0)) })
        else {
            throw .invalid(
                "an ID must have 1 to \(MatchOrder.idBytesMax) letters, digits, '_', '.', ':' and "
                    + "'-', and not only dots")
        }
    }

    /// Orders are too many for the audit log, and the store has them.
    func response(from cluster: any ClusterSource, _ audit: AuditedActions, to requester: Requester)
        async -> AdminResponse
    {
        var action = MatchRequest.Action.get
        if method == .put {
            do { action = .order(try MatchOrder(json: body)) } catch { return error.response }
        }
        do throws(AdminRefusal) {
            guard method == .delete else { return try await response(to: action, from: cluster) }
            let fields = [(key: "action", value: "match cancel"), ("subject", id)]
            return try await audit.perform(fields + requester.fields) { () throws(AdminRefusal) in
                try await response(to: .cancel, from: cluster)
            }
        } catch { return AdminResponse(error) }
    }

    private func response(to action: MatchRequest.Action, from cluster: any ClusterSource)
        async throws(AdminRefusal) -> AdminResponse
    {
        switch await cluster.answer(action, aboutMatch: id) {
        case .created(let json): return AdminResponse(201, object: json)
        case .found(let json):
            return AdminResponse(object: wantsRecord ? try record(of: json) : json)
        case .conflict(let reason): throw AdminRefusal(.conflict, reason)
        case .notFound: throw AdminRefusal(.notFound, "there is no match \(id)")
        case .unavailable(let reason), .refused(let reason):
            throw AdminRefusal(.unavailable, reason)
        case .elsewhere: throw AdminRefusal(.unavailable, "other rooms have the codes of this ID")
        }
    }

    private func record(of match: [UInt8]) throws(AdminRefusal) -> [UInt8] {
        var text: [UInt8] = []
        if var scanner = try? JSONScanner(match.span.bytes, depthMax: MatchRecord.depthMax),
            scanner.descend(to: "result")
        {
            text = scanner.compactText()
        }
        // Before the end, it would show the cards of all players.
        guard let result = try? JSONValue.parse(text, depthMax: MatchRecord.depthMax),
            !result.isNull
        else {
            throw AdminRefusal(.conflict, "the match has no result yet")
        }
        let record: MatchRecord?
        do { record = try MatchRecord(of: result) } catch {
            throw AdminRefusal(.conflict, "match \(id): \(error)")
        }
        guard let record else {
            throw AdminRefusal(
                .notFound, "the match has no record: it was lost, or played on release 0.3.0")
        }
        return record.file(result: text)
    }
}
