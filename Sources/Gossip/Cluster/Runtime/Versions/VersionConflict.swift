/// A node with which this node has no version of a protocol in common.
public struct VersionConflict: Equatable, Sendable, CustomStringConvertible {
    enum Layer: String, Sendable {
        case gossip, link
    }

    /// One node's release, and the versions of the protocol that it supports.
    struct Side: Equatable, Sendable {
        let release: String
        /// Nil if only the node's record has shown that it is too old.
        let versions: ClosedRange<UInt16>?
    }

    public let node: String
    let layer: Layer
    let theirs: Side
    let ours: Side

    public var description: String {
        "\(node) runs \(text(of: theirs)), and this node runs \(text(of: ours))"
    }

    private func text(of side: Side) -> String {
        guard let oldest = side.versions?.lowerBound, let newest = side.versions?.upperBound else {
            return "hokmd \(side.release) with \(layer.rawValue) protocols of its own"
        }
        let versions = oldest == newest ? "\(oldest)" : "\(oldest)-\(newest)"
        return "hokmd \(side.release) with \(layer.rawValue) protocol \(versions)"
    }
}

extension ClusterSnapshot {
    /// The conflict that keeps this node from its work. A new server needs links to all servers,
    /// and another node to one of them. A server that already has rooms stays ready.
    var blockingConflict: VersionConflict? {
        guard !versionConflicts.isEmpty, let view, view.server(own.id)?.instance != own.instance
        else { return nil }
        let servers = present.filter { $0.id != own.id && view.server($0.id) != nil }.map(\.name)
        let conflicts = versionConflicts.filter { $0.layer == .link && servers.contains($0.node) }
        let isBlocked = own.modes.contains(.server) || conflicts.count == servers.count
        return isBlocked ? conflicts.first : nil
    }
}
