internal import PlayerProtocol

extension GatewayFrame {
    /// The frame for a server without `Capabilities.extendedSessions`. That server ignores the claim
    /// `hokm.avoid`, and also lets a guest return on a connection beyond a limit.
    ///
    /// It is nil for a request by a table's link, which that server could not check.
    package var forRelease04: GatewayFrame? {
        switch self {
        case .seek(let session, let id, let name, let wasFull, var user?, _):
            user.avoided = []
            return .seek(session, id: id, name: name, wasFull: wasFull, user: user)
        case .attach(let session, let id, let room, let attach, var profile):
            guard profile.table == nil else { return nil }
            profile.mayOnlyReturn = false
            return .attach(session, id: id, room, attach, profile)
        case .seek, .input, .detach, .withdraw, .abandon, .echo: return self
        }
    }
}
