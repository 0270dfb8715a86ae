internal import Core
internal import Gossip
internal import Keys
internal import Link
internal import Monitoring
internal import Rooms

extension Settings {
    /// The options for this node's part in gossip.
    func gossip(name: String, keyring: Keyring, version: String) -> GossipOptions {
        var options = GossipOptions(
            name: name, cluster: cluster.text, listen: gossipAddress.seed, keyring: keyring)
        options.advertise = advertise?.text
        options.advertisedPort = advertiseGossipPort?.number
        options.seeds = join.map(\.address.seed)
        options.founders = bootstrapExpect == 0 ? nil : bootstrapExpect
        options.keyFile = keyFile?.text
        options.stateDirectory = stateDirectory?.text
        options.timeScale = timeScale
        options.metadata = Metadata(
            modes: mode.modes, capacity: rooms.viewWeight, zone: location.label, version: version)
        options.metadata.deliversResults = deliversResults
        options.metadata.isSpot = isSpot
        options.metadata.machine = machineName
        options.metadata.machineSeats = MachineCapacity.seatsOfHost
        options.metadata.scalerRank = mode.hasScaler ? .reserve : nil
        return options
    }

    var isLaunched: Bool { mode.modes == LaunchedNode.mode(of: nodeName) }

    var machineName: String { (machine ?? .current).announced }

    var location: NodeLocation {
        NodeLocation(region: region?.text ?? "", zone: zone?.text ?? "", copies: regionCopies)
    }

    /// Checks the options for region and zone against each other.
    func checkLocation() throws(SettingsError) {
        guard region != nil || regionCopies == .same else {
            throw .flag("region-copies is other, but this node has no region: set region too")
        }
        guard location.label.utf8.count <= GossipLimits.zoneBytesMax else {
            throw .flag(
                "region and zone may have \(GossipLimits.zoneBytesMax - 1) characters together: "
                    + "shorten \(location.name)")
        }
    }

    /// The folder in which this node stores rooms; nil if it stores none.
    var storeFolder: String? { rooms.durability == .off ? nil : stateDirectory?.text }

    func checkDurability() throws(SettingsError) {
        guard rooms.durability == .move, stateDirectory == nil, join.isEmpty else { return }
        throw .flag(
            "durability is move, but no disk could store the moves: "
                + "set state-dir, or join a node that has one")
    }

    /// How this node identifies itself on links, with its current instance number.
    func linkIdentity(_ purpose: LinkPurpose, of gossip: GossipService) -> LinkIdentity {
        let own = gossip.snapshot.own
        var identity = LinkIdentity(
            name: own.name, cluster: cluster.text, instance: own.instance, purpose: purpose)
        identity.logThrottle = Self.linkLogThrottle
        return identity
    }

    private static let linkLogThrottle = LinkLogThrottle()

    var gossipAddress: HostPort { listening(on: gossip, defaultPort: 7946) }
    var linkAddress: HostPort { listening(on: link, defaultPort: 7947) }

    /// The address on which to listen for other nodes. Without a key file it is always on loopback.
    private func listening(on wanted: HostPort?, defaultPort: Int) -> HostPort {
        guard let wanted else {
            return HostPort(host: keyFile == nil ? "127.0.0.1" : "::", port: defaultPort)
        }
        guard keyFile == nil else { return wanted }
        if let address = Address(host: wanted.host, port: 0), address.isLoopback { return wanted }
        let isIPv6 = wanted.host.contains(":")
        return HostPort(host: isIPv6 ? "::1" : "127.0.0.1", port: wanted.port)
    }
}

extension HostPort {
    var seed: SeedAddress { SeedAddress(host: host, port: UInt16(clamping: port)) }
}

extension Mode {
    var hasRooms: Bool { self == .server || self == .all }
    var hasBalancer: Bool { self == .balancer || self == .all }
    var hasScaler: Bool { self == .scaler || self == .all }

    /// The roles that gossip announces to other nodes.
    var modes: Metadata.Modes {
        switch self {
        case .server: .server
        case .balancer: .balancer
        case .scaler: .scaler
        case .all: .all
        }
    }
}
