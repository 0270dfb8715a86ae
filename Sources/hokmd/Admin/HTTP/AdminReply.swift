/// A response that is ready, or a function that returns it. A ready response is written without a
/// change of threads, which would cost more than all other work on the request.
enum AdminReply: Sendable {
    case ready(AdminResponse)
    case later(@Sendable () async -> AdminResponse)

    func map(_ change: @escaping @Sendable (AdminResponse) -> AdminResponse) -> AdminReply {
        switch self {
        case .ready(let response): .ready(change(response))
        case .later(let response): .later { change(await response()) }
        }
    }
}
