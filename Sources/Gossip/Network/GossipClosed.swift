/// The service was closed before it could answer.
public struct GossipClosed: Error {
    public init() {}
}
