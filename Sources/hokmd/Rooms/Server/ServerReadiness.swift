public import Gossip

/// The state and the weight that a server announces by gossip once it can take rooms.
public struct ServerReadiness: Equatable, Sendable {
    let isOnStandby: Bool
    /// Nil keeps the weight that the server started with.
    let weight: UInt32?

    /// Changes the server's own metadata, unless it is draining.
    public func apply(to metadata: inout Metadata) {
        guard metadata.state != .draining else { return }
        metadata.state = isOnStandby ? .warming : .ready
        if let weight { metadata.capacity = weight }
    }
}
