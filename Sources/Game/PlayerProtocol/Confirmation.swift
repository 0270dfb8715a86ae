/// Whether the client has confirmed a request that its gateway sends.
///
/// A gateway repeats requests, and may read one long after its client has gone. So a request takes a place from
/// another session only after the server has asked for a sign of life (docs/decisions/game.md#signs-of-life).
public enum Confirmation: Equatable, Sendable {
    /// The gateway or the server lacks `Capabilities.siteExtensions`. The request counts as confirmed.
    case unsupported
    case missing
    case given
}

extension Confirmation {
    /// The user as the server can read it for which a request has this confirmation.
    package func readable(_ user: SignedUser) -> SignedUser {
        self == .unsupported ? user.untagged : user
    }
}
