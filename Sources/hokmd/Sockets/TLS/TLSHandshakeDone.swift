/// The result of a successful handshake.
public struct TLSHandshakeDone: Equatable, Sendable {
    public enum Version: String, Sendable {
        case tls12 = "TLSv1.2"
        case tls13 = "TLSv1.3"
    }

    public var version: Version
    /// Whether a session ticket shortened the handshake.
    public var isResumed: Bool
    /// The ID of the cluster key that both sides used; only for links.
    public var keyID: UInt32?

    public init(version: Version, isResumed: Bool, keyID: UInt32?) {
        self.version = version
        self.isResumed = isResumed
        self.keyID = keyID
    }
}
