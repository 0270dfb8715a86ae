internal import CEpoll
internal import Glibc
package import Logging
package import NIOCore
internal import Platform

/// Accepts TCP connections on a `SocketLoop`. Used on that loop only.
package final class SocketListener: DescriptorOwner {
    package let descriptor: CInt
    package let address: SocketAddress?
    private let loop: SocketLoop
    /// `nil` once the listener is closed.
    private var accept: ((StreamSocket, SocketAddress) -> Void)?
    private var isPaused = false
    private let failures: AcceptFailureLog?
    private var membership: Membership?

    private struct Membership {
        let group: ListenerGroup
        let number: Int
        let players: () -> Int?
        /// It outlasts `close`, because another loop may just have passed a connection on.
        let accept: (StreamSocket, SocketAddress) -> Void
    }

    /// So many connections are accepted in one turn. More would delay the established ones.
    private static let burstMax = 16
    /// Without free descriptors or memory, the socket stays readable and the loop would spin.
    private static let retryInterval = TimeAmount.milliseconds(100)
    /// Further connections stay in the kernel's queue. Accepted, they would evict handshakes that
    /// are half done.
    private static let waitingHandshakesMax = 64
    private static let handshakePause = TimeAmount.milliseconds(4)

    /// Takes a socket that is bound or listens already. It is closed if this throws.
    ///
    /// - Parameters:
    ///   - unsentBytesMax: a connection takes no more data while so many bytes are unsent.
    ///   - log: receives the failures to accept a connection.
    ///   - accept: must give the socket a reader, or close it.
    package init(
        adopting descriptor: CInt, on loop: SocketLoop, unsentBytesMax: Int? = nil,
        log: Logger? = nil,
        accept: @escaping (StreamSocket, _ peer: SocketAddress) -> Void
    ) throws(IOError) {
        self.descriptor = descriptor
        self.loop = loop
        self.accept = accept
        let address = SocketAddress.local(of: descriptor)
        self.address = address
        failures = log.map { AcceptFailureLog($0, port: address) }
        // Connections inherit these options.
        setTCPOption(TCP_NODELAY, 1, of: descriptor)
        if let unsentBytesMax { setTCPOption(TCP_NOTSENT_LOWAT, unsentBytesMax, of: descriptor) }
        do throws(IOError) {
            guard listen(descriptor, BoundSocket.acceptQueueMax) == 0 else {
                throw IOError(errnoCode: errno, reason: "listen")
            }
            try loop.poller.add(descriptor, for: .readable, owner: self)
        } catch {
            close()
            throw error
        }
    }

    /// Shares new connections with the other listeners of a group.
    ///
    /// - Parameter players: returns the number of players on this loop, or nil if this loop should get no
    ///   connections from the other loops.
    package func join(_ group: ListenerGroup, players: @escaping () -> Int?) {
        membership = accept.map {
            Membership(group: group, number: group.add(), players: players, accept: $0)
        }
    }

    package func handle(_ readiness: Readiness) {
        for _ in 0..<Self.burstMax {
            guard !isPaused, accept != nil else { return }
            guard loop.waitingHandshakes < Self.waitingHandshakesMax else {
                return rest(for: Self.handshakePause)
            }
            var accepted: CInt = -1
            let peer = SocketAddress { address, _ in
                accepted = hokmd_accept(descriptor, address)
                return accepted
            }
            guard let peer else { return acceptFailed(errno) }
            guard let other = updateGroup() else {
                serve(accepted, from: peer)
                continue
            }
            other.eventLoop.execute { [accepted] in
                other.value.serve(accepted, from: peer)
                other.value.updateGroup()
            }
        }
    }

    /// Returns the other listener that should serve new connections, if there is one.
    @discardableResult
    private func updateGroup() -> NIOLoopBound<SocketListener>? {
        guard let membership else { return nil }
        let offer = (accept == nil ? nil : membership.players()).map {
            ListenerGroup.Offer(listener: NIOLoopBound(self, eventLoop: loop), players: $0)
        }
        return membership.group.update(membership.number, offer: offer)
    }

    private func serve(_ accepted: CInt, from peer: SocketAddress) {
        do throws(IOError) {
            let socket = try StreamSocket(accepted, on: loop)
            (membership?.accept ?? accept)?(socket, peer)
        } catch { failures?.failed(error.errnoCode, now: loop.now) }
    }

    private func acceptFailed(_ code: CInt) {
        guard [EMFILE, ENFILE, ENOBUFS, ENOMEM].contains(code) else { return }
        failures?.failed(code, now: loop.now)
        rest(for: Self.retryInterval)
    }

    private func rest(for time: TimeAmount) {
        loop.poller.change(descriptor, to: [])
        loop.assumeIsolated().scheduleTask(in: time) { self.updateInterest() }
    }

    /// Leaves new connections in the kernel's queue until `resume`.
    package func pause() {
        isPaused = true
        updateInterest()
    }

    package func resume() {
        isPaused = false
        updateInterest()
    }

    private func updateInterest() {
        if accept != nil { loop.poller.change(descriptor, to: isPaused ? [] : .readable) }
    }

    package func close() {
        guard accept.take() != nil else { return }
        updateGroup()
        loop.poller.remove(descriptor)
        Glibc.close(descriptor)
    }
}

func setTCPOption(_ option: CInt, _ value: Int, of descriptor: CInt) {
    var value = CInt(clamping: value)
    setsockopt(descriptor, CInt(IPPROTO_TCP), option, &value, socklen_t(MemoryLayout<CInt>.size))
}
