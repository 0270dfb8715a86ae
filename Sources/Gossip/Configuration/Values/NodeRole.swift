package import ClusterModel

/// Decides which parts of the configuration concern a node.
package struct NodeRole: Equatable, Sendable {
    package let modes: Metadata.Modes
    /// Whether the node has a state directory that outlasts it. That of a launched node does not.
    package let hasDisk: Bool
    package let facesPlayers: Bool
    /// Whether a scaler has launched the node, or it is a further server of a machine. Its files change nothing.
    package let isFurther: Bool

    package init(modes: Metadata.Modes, hasDisk: Bool, facesPlayers: Bool, isFurther: Bool) {
        self.modes = modes
        self.hasDisk = hasDisk
        self.facesPlayers = facesPlayers
        self.isFurther = isFurther
    }

    package func uses(_ part: Part) -> Bool {
        switch part {
        case .rooms: modes.contains(.server)
        case .results, .database: hasDisk
        case .players, .listener, .connections, .draining: facesPlayers
        case .policy, .scaling: modes.contains(.scaler)
        default: false
        }
    }

    /// Whether the node is of the kind that brings a part. A server with a player port is no balancer.
    package func brings(_ part: Part) -> Bool {
        let isOfBalancers = [.players, .listener, .connections, .draining].contains(part)
        return !isFurther && (isOfBalancers ? modes.contains(.balancer) : uses(part))
    }

    /// The contents without which the node can't follow a version.
    func required(of values: ClusterValues) -> [ContentDigest] {
        values.filter { entry in
            if case .secret = entry.value { return uses(entry.key.part) }
            return !isFurther || uses(entry.key.part)
        }.digests
    }

    /// A scaler also keeps the balancers' secrets, so that it can launch a balancer while all others are down.
    package func wanted(of values: ClusterValues) -> [ContentDigest] {
        let launches = modes.contains(.scaler)
        return required(of: values)
            + values.filter { launches && [.players, .listener].contains($0.key.part) }.digests
    }
}
