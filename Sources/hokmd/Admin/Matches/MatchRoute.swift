internal import Rooms

/// A site's request about one match.
struct MatchRoute: Hashable, Sendable {
    private let id: String
    private let method: AdminRequest.Method
    private let body: [UInt8]

    /// - Parameter name: the last part of the path.
    init(_ request: AdminRequest, name: String) throws(AdminRequestError) {
        guard [.get, .head, .put, .delete].contains(request.method) else {
            throw .method("GET, HEAD, PUT, DELETE")
        }
        (id, method, body) = (AdminRequest.decoded(name[...]), request.method, request.body)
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

    /// Orders are too many for the audit log, and the ledgers have them.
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
        case .found(let json): return AdminResponse(object: json)
        case .conflict(let reason): throw AdminRefusal(.conflict, reason)
        case .notFound: throw AdminRefusal(.notFound, "there is no match \(id)")
        case .unavailable(let reason), .refused(let reason):
            throw AdminRefusal(.unavailable, reason)
        case .elsewhere: throw AdminRefusal(.unavailable, "other rooms have the codes of this ID")
        }
    }
}
