public import Core

extension View {
    private static let format: UInt8 = 1
    /// Adds `isRegional` to each server. Only regional views have this format.
    private static let regionalFormat: UInt8 = 2
    /// Adds `isSpot` as the next bit. Only views with spot servers have this format.
    private static let spotFormat: UInt8 = 3
    /// The most entries to reserve memory for. A larger count may be invalid input, so arrays then
    /// grow only as entries are read.
    private static let usualMax = 8

    /// The oldest format that can express these servers.
    private static func oldestFormat(for servers: [Server]) -> UInt8 {
        if servers.contains(where: \.isSpot) { return spotFormat }
        return servers.contains(where: \.isRegional) ? regionalFormat : format
    }

    /// Writes the view. Equal views have equal bytes.
    public func encode(into writer: inout WireWriter) {
        let format = store?.format ?? View.oldestFormat(for: servers)
        writer.byte(format)
        writer.varint(number)
        writer.fixed(lineage)
        let zones = View.zones(of: servers)
        writer.count(zones.count)
        for zone in zones { writer.text(zone) }
        writer.count(servers.count)
        for server in servers {
            writer.fixed(server.id.rawValue)
            writer.varint(server.instance)
            writer.byte(server.state.rawValue)
            writer.count(zones.firstIndex(of: server.zone) ?? 0)
            writer.varint(UInt64(server.weight))
            guard format != View.format else { continue }
            writer.count((server.isRegional ? 1 : 0) | (server.isSpot ? 2 : 0))
        }
        writer.count(voters.members.count)
        for voter in voters.members {
            writer.fixed(voter.node.rawValue)
            writer.fixed(voter.disk)
        }
        writer.count(voters.members.firstIndex { $0.node == voters.casting }.map { $0 + 1 } ?? 0)
        store?.encode(into: &writer)
    }

    /// Reads a view and rejects each value that it does not know. So no node votes for a view that it
    /// understands only in part. Another format would have another first byte.
    @_lifetime(reader: copy reader)
    public init(from reader: inout WireReader) throws(WireError) {
        let format = try reader.byte()
        guard (View.format...StoreView.formats.upperBound).contains(format) else { throw .badValue }
        let number = try reader.varint()
        let lineage: UInt64 = try reader.fixed()
        let count = try reader.count(max: GossipLimits.serversMax)
        var zones: [String] = []
        zones.reserveCapacity(min(count, View.usualMax))
        for _ in 0..<count {
            let zone = try reader.text(maxBytes: GossipLimits.zoneBytesMax)
            if let last = zones.last, zone <= last { throw .badValue }
            zones.append(zone)
        }
        let servers = try View.servers(zones: zones, hasFlags: format != View.format, from: &reader)
        let hasStore = StoreView.formats.contains(format)
        guard hasStore || View.oldestFormat(for: servers) == format else { throw .badValue }
        let voters = try View.voters(from: &reader)
        guard
            View.isWellFormed(
                number: number, lineage: lineage, servers: servers, voters: voters)
        else { throw .badValue }
        let casting = try reader.count(max: voters.count)
        self.init(
            number: number, lineage: lineage, servers: servers,
            voters: Voters(voters, casting: casting == 0 ? nil : voters[casting - 1].node),
            store: hasStore ? try StoreView(from: &reader, format: format) : nil)
    }

    @_lifetime(reader: copy reader)
    private static func servers(
        zones: [String], hasFlags: Bool, from reader: inout WireReader
    ) throws(WireError) -> [Server] {
        let count = try reader.count(max: GossipLimits.serversMax)
        var servers: [Server] = []
        servers.reserveCapacity(min(count, View.usualMax))
        var isUsed = [Bool](repeating: false, count: zones.count)
        for _ in 0..<count {
            let id = NodeID(rawValue: try reader.fixed())
            let instance = try reader.varint()
            guard let state = Server.State(rawValue: try reader.byte()) else { throw .badValue }
            let zone = try reader.count(max: zones.count)
            let weight = try reader.count(max: Int(GossipLimits.weightMax))
            guard zone < zones.count, weight > 0 else { throw .badValue }
            let flags = hasFlags ? try reader.count(max: 3) : 0
            isUsed[zone] = true
            servers.append(
                Server(
                    id: id, instance: instance, zone: zones[zone], weight: UInt32(weight),
                    state: state, isRegional: flags & 1 != 0))
            servers[servers.count - 1].isSpot = flags & 2 != 0
        }
        guard !isUsed.contains(false) else { throw .badValue }
        return servers
    }

    @_lifetime(reader: copy reader)
    private static func voters(from reader: inout WireReader) throws(WireError) -> [VoterID] {
        let count = try reader.count(max: GossipLimits.votersMax)
        var members: [VoterID] = []
        members.reserveCapacity(min(count, View.usualMax))
        for _ in 0..<count {
            let node = NodeID(rawValue: try reader.fixed())
            let disk: UInt64 = try reader.fixed()
            members.append(VoterID(node: node, disk: disk))
        }
        return members
    }
}
