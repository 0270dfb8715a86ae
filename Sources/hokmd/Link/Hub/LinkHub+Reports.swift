package import Core

extension LinkHub {
    /// The server that should forward this node's report: `preferred`, unless that runs release
    /// 0.1.0, which drops the newer figures, and another server does not.
    package func reportForwarder(preferring preferred: NodeID) -> NodeID {
        let current = links.filter {
            $0.direction == .dialled && $0.version >= ProtocolRange.extended
        }
        .map(\.node)
        return current.contains(preferred) ? preferred : current.min() ?? preferred
    }
}
