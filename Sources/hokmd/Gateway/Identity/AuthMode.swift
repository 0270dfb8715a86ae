/// Whether players need a token that the site signed.
public enum AuthMode: String, CaseIterable, Sendable {
    /// Tokens are refused, and every player is a guest.
    case off
    /// A player without a token is a guest.
    case optional
    case required
}
