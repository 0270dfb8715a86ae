package import Core

/// What a new process needs to continue a node's gossip, as the same voter and on the same sockets.
package struct GossipInheritance: Equatable, Sendable {
    /// The UDP socket, the TCP socket, and the lock of the state directory if there is one.
    package let descriptors: [CInt]
    let instance: UInt64
    /// The encoded promises of a node without a state directory; otherwise empty.
    let promises: [UInt8]
    let peers: [Address]

    /// One member that answers is enough to join.
    static let peersMax = 64

    var lock: CInt? { descriptors.dropFirst(2).first }

    package func encode(into writer: inout WireWriter) {
        writer.varint(instance)
        writer.bytes(promises)
        writer.count(peers.count)
        for peer in peers { peer.encode(into: &writer) }
    }

    /// Adds what only the memory of the old process held.
    func complete(_ contents: inout StateDirectory.Contents) {
        contents.instance = max(contents.instance, instance)
        if !peers.isEmpty { contents.peers = peers }
        guard !promises.isEmpty else { return }
        contents.promises = try? Promises(decoding: promises)
        contents.isDamaged = contents.promises == nil
    }
}

extension GossipInheritance {
    package init(from reader: inout WireReader, descriptors: [CInt]) throws(WireError) {
        guard (2...3).contains(descriptors.count) else { throw .badValue }
        self.descriptors = descriptors
        instance = try reader.varint()
        promises = try reader.bytes(max: reader.remaining)
        var peers: [Address] = []
        for _ in 0..<(try reader.count(max: Self.peersMax)) {
            peers.append(try Address(from: &reader))
        }
        self.peers = peers
    }
}
