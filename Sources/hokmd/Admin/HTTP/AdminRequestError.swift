/// Why a request has no route.
enum AdminRequestError: Error, Equatable, Sendable {
    case notFound
    /// The path exists, but only for these methods.
    case method(String)
    case invalid(String)

    var response: AdminResponse {
        switch self {
        case .notFound: AdminResponse(404, error: "not_found", reason: "no such path")
        case .method(let methods):
            AdminResponse(
                405, error: "invalid", reason: "only \(methods)",
                headers: [AdminResponse.Header("Allow", methods)])
        case .invalid(let reason): AdminResponse(400, error: "invalid", reason: reason)
        }
    }
}
