internal import PlayerProtocol

extension GatewayFrame {
    /// The frame for a server without `Capabilities.avoidance`. Its matchmaker seats the user as a
    /// cluster of release 0.4.0 does, which ignores the claim `hokm.avoid`.
    package var withoutAvoidance: GatewayFrame {
        guard case .seek(let session, let id, let name, let wasFull, var user?, _) = self else {
            return self
        }
        user.avoided = []
        return .seek(session, id: id, name: name, wasFull: wasFull, user: user)
    }
}
