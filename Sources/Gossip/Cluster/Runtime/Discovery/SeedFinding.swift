internal import Keys

/// The result of contacting one seed by TCP while this node can't join through it.
public struct SeedFinding: Equatable, Sendable {
    /// The answer of the seed, or why there was none.
    public enum Outcome: Equatable, Sendable {
        case unknownHost
        /// The machine refuses the connection because no process listens on this port.
        case nothingListens
        /// The same on another machine, where a node may run on loopback only.
        case nothingListensOnNetwork
        /// The seed is on the network, but this node has no key file and so stays on loopback.
        case needsKey
        /// This node has no route to the address, or does not listen on its family.
        case noRoute
        /// The machine is down, or a firewall drops the packets.
        case silent
        /// A process listens, but closes the connection without an answer.
        case refuses
        /// Like `refuses`, and the seed seals its packets with this key, which this node lacks.
        case hasOtherKey(UInt32)
        /// Like `refuses`, and the seed uses a key that this node has.
        case hasOtherClusterName
        /// The seed belongs to this cluster, but reads only packets of other versions.
        case hasOtherVersion(VersionConflict)
        /// The seed would admit this node, but no datagram arrives.
        case answersByStreamOnly
        /// Another node answers at the address that this node announces as its own.
        case hasOurAddress
    }

    /// Host and port as text.
    public let seed: String
    public let outcome: Outcome

    /// Whether the seed certainly rejects this node.
    var isRefusal: Bool {
        switch outcome {
        case .needsKey, .refuses, .hasOtherKey, .hasOtherClusterName, .hasOtherVersion,
            .hasOurAddress:
            true
        case .unknownHost, .nothingListens, .nothingListensOnNetwork, .noRoute, .silent,
            .answersByStreamOnly:
            false
        }
    }
}

extension SeedFinding: CustomStringConvertible {
    public var description: String {
        switch outcome {
        case .unknownHost: "there is no host \(seed)"
        case .nothingListens: "nothing listens at \(seed)"
        case .nothingListensOnNetwork:
            "nothing listens at \(seed): the node there is down, or has no key-file"
        case .needsKey:
            "this node has no key-file, so it cannot join \(seed): "
                + "run hokmd invite there, or copy the cluster's key and set key-file"
        case .noRoute:
            "this node has no route to \(seed): check its network, and whether gossip is set to "
                + "an address of the other family"
        case .silent: "\(seed) does not answer: it is down, or a firewall drops the packets"
        case .refuses:
            "\(seed) refuses this node: it has another key, or its cluster has another name; "
                + "compare key-file and cluster"
        case .hasOtherKey(let id):
            "\(seed) refuses this node: it uses the key \(Key.text(of: id)), which this node's key-file lacks"
        case .hasOtherClusterName:
            "\(seed) refuses this node: its cluster has another name; compare cluster"
        case .hasOtherVersion(let conflict): "\(seed) refuses this node: \(conflict)"
        case .answersByStreamOnly:
            "\(seed) answers by TCP and not by UDP: let UDP through, both ways"
        case .hasOurAddress:
            "another node answers at \(seed), which this node announces as its own address: "
                + "set advertise to an address of this node"
        }
    }
}

extension ClusterSnapshot {
    /// The reason why the cluster rejects this node, as text for operators; nil if it does not.
    public var refusal: String? {
        if let nameTakenBy {
            return "name taken: a live node named \(own.name) is at \(nameTakenBy); "
                + "if this node is a copy of it, stop one of the two; otherwise rename this node"
        }
        if isUnreached {
            // The node may have reached its seed at another address than the seed announces.
            let other = present.first { $0.id != own.id }.map {
                "; if this node can't reach \($0.name) at \($0.address.host), set advertise there"
            }
            return "this node reaches other nodes, but they can't reach it at \(own.address): "
                + "open that port for UDP, or set advertise to an address of this node\(other ?? "")"
        }
        if let blockingConflict { return "incompatible versions: \(blockingConflict)" }
        return loneReason == nil ? seedFindings.first(where: \.isRefusal)?.description : nil
    }

    /// Why a node that works as a cluster of its own has not joined its seeds; nil for any other node.
    public var loneReason: String? { view != nil && seesMajority ? seedProblems : nil }

    /// The problems with the seeds, as text for operators; nil if none is known.
    var seedProblems: String? {
        seedFindings.isEmpty
            ? nil : seedFindings.prefix(3).map(\.description).joined(separator: "; ")
    }
}
