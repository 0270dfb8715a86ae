public import Core
internal import Gossip
internal import Logging
public import NIOCore
internal import NIOPosix

extension LinkHub {
    /// Accepts links on this address.
    ///
    /// - Returns: the address. If port 0 was requested, it contains the port that the kernel chose.
    public func listen(on address: Address) -> EventLoopFuture<Address> {
        eventLoop.preconditionInEventLoop()
        precondition(listener == nil, "a hub listens once")
        let bound = NIOLoopBound(self, eventLoop: eventLoop)
        let socket: BoundSocket
        do {
            let wanted = try SocketAddress(ipAddress: address.host, port: Int(address.port))
            socket = try BoundSocket(wanted)
        } catch { return eventLoop.makeFailedFuture(error) }
        return ServerBootstrap(group: eventLoop)
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .childChannelOption(.recvAllocator, value: Self.receiveBuffer)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture { try bound.value.accept(channel) }
            }
            .listen(on: socket)
            .map { channel in
                bound.value.listener = channel
                guard let local = channel.localAddress, let host = local.ipAddress,
                    let port = local.port,
                    let actual = Address(host: host, port: UInt16(clamping: port))
                else { return address }
                return actual
            }
    }

    private func accept(_ channel: any Channel) throws {
        guard acceptedCount < limits.acceptedMax, stopped == nil else {
            counters.refusedCrowd += 1
            return channel.close(mode: .all, promise: nil)
        }
        let connection = LinkConnection(id: nextID(), role: .accepted, hub: self)
        let tls = try TLSHandler(acceptingContext, loop: accepting)
        try channel.pipeline.syncOperations.addHandlers([tls, connection])
        acceptedCount += 1
        counters.accepted += 1
        connections[connection.id] = connection
        watch(channel)
    }

    func watch(_ channel: any Channel) {
        openChannels += 1
        channel.closeFuture.assumeIsolated().whenComplete { _ in
            self.openChannels -= 1
            self.completeStop()
        }
    }

    /// Ends all links in an orderly way and stops accepting and dialling. Completes when all are
    /// closed.
    public func stop() -> EventLoopFuture<Void> {
        eventLoop.preconditionInEventLoop()
        if let stopped { return stopped.futureResult }
        let promise = eventLoop.makePromise(of: Void.self)
        stopped = promise
        listener?.close(promise: nil)
        peers.removeAll()
        for connection in Array(connections.values) { connection.end(.closed) }
        completeStop()
        return promise.futureResult
    }

    private func completeStop() {
        guard openChannels == 0 else { return }
        stopped?.succeed()
    }
}

// MARK: - Events of connections

extension LinkHub {
    /// Checks a peer that has sent its hello.
    ///
    /// Links from an older instance of the peer are ended. So is an earlier link from the same
    /// event loop of the same instance.
    ///
    /// - Returns: the reason to refuse the peer, or `nil`.
    func objection(to peer: Hello, from connection: LinkConnection) -> LinkEnding? {
        let others = connections.values.filter { $0.link?.node == peer.node }
        guard others.allSatisfy({ ($0.link?.peer.instance ?? 0) <= peer.instance }) else {
            return .formerInstance
        }
        for other in others {
            guard let former = other.link?.peer else { continue }
            let isSame =
                other.role == .accepted && connection.role == .accepted
                && former.purpose == peer.purpose && former.loop == peer.loop
            if former.instance < peer.instance || isSame { other.end(.superseded) }
        }
        return nil
    }

    func isUp(_ connection: LinkConnection, _ link: Link) {
        counters.up += 1
        if case .dialled(let node) = connection.role {
            peers[node]?.redial.succeeded(now: now)
            ways[node] = connection
        }
        logger.info(
            "link up",
            metadata: [
                "node": "\(link.peer.name)", "instance": "\(link.peer.instance)",
                "direction": "\(link.direction.rawValue)", "loop": "\(link.peer.loop)",
                "view": "\(link.peer.view)", "version": "\(link.version)",
            ])
        onEvent(.up(link))
    }

    func hasEnded(_ connection: LinkConnection, _ link: Link?, _ ending: LinkEnding) {
        connections[connection.id] = nil
        if case .dialled(let node) = connection.role {
            if ways[node] === connection { ways[node] = nil }
            if var peer = peers[node], peer.attempt == connection.id {
                peer.attempt = nil
                peer.lastEnding = ending
                peer.redial.ended(now: now, using: &generator)
                peers[node] = peer
                wake(at: peer.redial.deadline)
            }
        } else {
            acceptedCount -= 1
        }
        count(ending, connection, wasUp: link != nil)
        report(ending, connection, link)
        if let link { onEvent(.down(link, ending)) }
    }

    private func count(_ ending: LinkEnding, _ connection: LinkConnection, wasUp: Bool) {
        if ending == .silent { counters.silent += 1 }
        if ending == .overflow { counters.overflowed += 1 }
        if wasUp {
            counters.down += 1
        } else if connection.role == .accepted {
            counters.refused += 1
        } else {
            counters.failed += 1
        }
    }

    private func report(_ ending: LinkEnding, _ connection: LinkConnection, _ link: Link?) {
        if let link {
            logger.notice(
                "link down",
                metadata: [
                    "node": "\(link.peer.name)", "direction": "\(link.direction.rawValue)",
                    "reason": "\(ending)",
                ])
            return
        }
        // The TLS loop has already logged its errors, with the peer's address.
        if case .tls = ending { return }
        let (event, who) =
            switch connection.role {
            case .accepted: ("link refused", connection.peerAddress)
            case .dialled(let node): ("link failed", node.description)
            }
        guard let suppressed = throttle.admit("\(who) \(ending)", now: now) else { return }
        logger.info(
            "\(event)",
            metadata: [
                "peer": "\(who)", "reason": "\(ending)", "suppressed": "\(suppressed)",
            ])
    }
}
