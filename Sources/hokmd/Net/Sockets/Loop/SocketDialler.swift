internal import Glibc
package import NIOCore

/// Opens one TCP connection on a `SocketLoop`. Used on that loop only.
package final class SocketDialler: DescriptorOwner {
    package typealias Completion = (Result<StreamSocket, IOError>) -> Void

    private let loop: SocketLoop
    private let descriptor: CInt
    private var completion: Completion?
    private var timer: Scheduled<Void>?

    /// - Parameters:
    ///   - source: the local address, with port 0; nil leaves it to the kernel.
    ///   - completion: called once, and never from within a call of the caller.
    package init(
        _ address: SocketAddress, from source: SocketAddress? = nil, on loop: SocketLoop,
        timeout: TimeAmount,
        completion: @escaping Completion
    ) {
        self.loop = loop
        self.completion = completion
        let type = SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue
        descriptor = socket(CInt(address.protocol.rawValue), CInt(type), 0)
        do throws(IOError) {
            guard descriptor >= 0, source.map(bind) ?? true,
                address.withSockAddr({ connect(descriptor, $0, socklen_t($1)) }) == 0
                    || errno == EINPROGRESS
            else { throw IOError(errnoCode: errno, reason: "connect") }
            setTCPOption(TCP_NODELAY, 1, of: descriptor)
            try loop.poller.add(descriptor, for: .writable, owner: self)
            timer = loop.assumeIsolated().scheduleTask(in: timeout) { self.fail(ETIMEDOUT) }
        } catch { fail(error.errnoCode) }
    }

    private func bind(to source: SocketAddress) -> Bool {
        // `connect` then chooses the port, so that each target can use all ports.
        var isOn: CInt = 1
        setsockopt(
            descriptor, CInt(IPPROTO_IP), IP_BIND_ADDRESS_NO_PORT, &isOn,
            socklen_t(MemoryLayout<CInt>.size))
        return source.withSockAddr { Glibc.bind(descriptor, $0, socklen_t($1)) } == 0
    }

    package func handle(_ readiness: Readiness) {
        var code = CInt(0)
        var bytes = socklen_t(MemoryLayout<CInt>.size)
        getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &code, &bytes)
        guard code == 0 else { return fail(code) }
        finish()?(Result { () throws(IOError) in try StreamSocket(descriptor, on: loop) })
    }

    /// Cancels the attempt, unless it has ended.
    package func close() { fail(ECANCELED) }

    private func fail(_ code: CInt) {
        guard let completion = finish() else { return }
        if descriptor >= 0 { Glibc.close(descriptor) }
        loop.assumeIsolated().execute {
            completion(.failure(IOError(errnoCode: code, reason: "connect")))
        }
    }

    private func finish() -> Completion? {
        guard let completion = completion.take() else { return nil }
        timer.take()?.cancel()
        loop.poller.remove(descriptor)
        return completion
    }
}
