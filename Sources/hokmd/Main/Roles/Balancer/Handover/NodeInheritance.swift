internal import Core
internal import Gossip

/// The ports and the identity that a balancer's new process continues with.
struct NodeInheritance: Equatable, Sendable {
    struct Players: Equatable, Sendable {
        /// The listening socket of each event loop.
        var listeners: [CInt]
        /// The instance number on links. A newer one would make the servers close the links of the
        /// old process, which still has players.
        var linkInstance: UInt64
        /// Counts the handovers. It tells the links of the two processes apart.
        var generation: UInt8
        /// The servers that the new process must reach before it accepts players.
        var servers: Set<NodeID>
    }

    var players: Players
    var gossip: GossipInheritance
    /// A `StoredConfiguration`. A node without a state directory may have the cluster's only copy.
    var configuration: [UInt8]?

    var message: HandoverMessage {
        HandoverMessage(.node, descriptors: players.listeners + gossip.descriptors) { writer in
            writer.count(
                configuration == nil ? HandoverHello.format : HandoverHello.configurationFormat)
            if let configuration { writer.bytes(configuration) }
            writer.count(players.listeners.count)
            writer.varint(players.linkInstance)
            writer.byte(players.generation)
            writer.count(players.servers.count)
            for server in players.servers.sorted() { writer.fixed(server.rawValue) }
            gossip.encode(into: &writer)
        }
    }
}

extension NodeInheritance {
    init(_ message: HandoverMessage) throws(Failure) {
        self = try message.decode { reader in
            let format = try reader.count(max: .max)
            let hasConfiguration = format == HandoverHello.configurationFormat
            let configuration = hasConfiguration ? try reader.bytes(max: reader.remaining) : nil
            let loops = try reader.count(max: message.descriptors.count)
            guard format == HandoverHello.format || hasConfiguration, loops > 0 else {
                throw WireError.badValue
            }
            var players = Players(
                listeners: Array(message.descriptors[..<loops]), linkInstance: try reader.varint(),
                generation: try reader.byte(), servers: [])
            for _ in 0..<(try reader.count(max: reader.remaining)) {
                players.servers.insert(NodeID(rawValue: try reader.fixed()))
            }
            let gossip = try GossipInheritance(
                from: &reader, descriptors: Array(message.descriptors[loops...]))
            return NodeInheritance(players: players, gossip: gossip, configuration: configuration)
        }
    }
}
