public import Core
internal import Glibc
internal import Gossip
internal import NIOCore
internal import NIOPosix

/// A node to which the hub keeps a link.
struct LinkPeer {
    var address: Address
    var redial: Redial
    /// The link, or the current attempt to establish it.
    var attempt: LinkID?
    /// Why the latest link or attempt ended.
    var lastEnding: LinkEnding?
}

extension LinkHub {
    /// Keeps a link to this node. A changed address is used from the next attempt on.
    public func setPeer(_ node: NodeID, _ address: Address) {
        eventLoop.preconditionInEventLoop()
        let now = now
        if var peer = peers[node] {
            guard peer.address != address else { return }
            peer.address = address
            peer.redial.hurry(now: now)
            peers[node] = peer
        } else {
            peers[node] = LinkPeer(address: address, redial: Redial(timing: timing, now: now))
        }
        redial(now: now)
    }

    /// Stops keeping a link to this node and closes an existing one with the reason `closed`. Links
    /// that the node itself dialled remain.
    public func removePeer(_ node: NodeID) {
        eventLoop.preconditionInEventLoop()
        guard let peer = peers.removeValue(forKey: node), let attempt = peer.attempt else { return }
        connections[attempt]?.end(.closed)
    }

    /// Why there is no link to this node. `nil` if there is one or none was attempted yet.
    public func trouble(with node: NodeID) -> LinkEnding? {
        isUp(node) ? nil : peers[node]?.lastEnding
    }

    func redial(now: Instant) {
        for (node, peer) in peers where peer.redial.deadline <= now {
            var peer = peer
            guard peer.redial.begin(now: now) else { continue }
            let connection = LinkConnection(id: nextID(), role: .dialled(node), hub: self)
            peer.attempt = connection.id
            peers[node] = peer
            connections[connection.id] = connection
            counters.dialled += 1
            dial(connection, peer.address)
        }
    }

    private func dial(_ connection: LinkConnection, _ address: Address) {
        guard
            let target = try? SocketAddress(ipAddress: address.host, port: Int(address.port))
        else { return connection.end(.unreachable("no such address")) }
        let bound = NIOLoopBound((hub: self, connection: connection), eventLoop: eventLoop)
        ClientBootstrap(group: eventLoop)
            .connectTimeout(timeScale.amount(timing.connectMax))
            .channelOption(.tcpOption(.tcp_nodelay), value: 1)
            .channelOption(.recvAllocator, value: Self.receiveBuffer)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let (hub, connection) = bound.value
                    let tls = try TLSHandler(hub.diallingContext, loop: hub.dialling)
                    try channel.pipeline.syncOperations.addHandlers([hub.meter, tls, connection])
                    hub.watch(channel)
                }
            }
            .connect(to: target)
            .assumeIsolated()
            .whenFailure { error in connection.end(Self.ending(error)) }
    }

    private static func ending(_ error: any Error) -> LinkEnding {
        switch error {
        case let error as TLSError: .tls(error)
        case let error as IOError:
            .unreachable(String(cString: strerror(error.errnoCode)).lowercased())
        case ChannelError.connectTimeout: .unreachable("no answer")
        default: .unreachable("\(error)")
        }
    }

    /// Links are few and receive data in bursts, so each has a larger buffer than a player's
    /// connection.
    static let receiveBuffer = FixedSizeRecvByteBufferAllocator(capacity: 16 << 10)
}
