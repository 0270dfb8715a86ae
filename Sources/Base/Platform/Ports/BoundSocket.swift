internal import Glibc
package import Logging
package import NIOCore
package import NIOPosix

/// A socket that is bound to a port of this node and does not listen yet.
///
/// Every port of a node is opened through this type, so that all of them behave alike. `::` also
/// accepts IPv4, whatever the system's default is, and stands for `0.0.0.0` on a machine without
/// IPv6.
package struct BoundSocket: Sendable {
    package enum Kind: Sendable {
        case stream, datagram
    }

    /// How many sockets listen on the port. If there are several (SO_REUSEPORT), each on its own
    /// event loop, the kernel distributes the connections between them.
    package enum PortUse: Sendable {
        case exclusive
        /// The first of several. It binds without SO_REUSEPORT. Otherwise a second process could
        /// bind a port that is in use, and would get half of its connections.
        case first
        case further
    }

    /// The number of connections that the kernel holds until the node accepts them. The kernel
    /// reduces it to `net.core.somaxconn`. When a balancer fails, all of its players reconnect
    /// within a second.
    package static let acceptQueueMax: CInt = 4_096

    /// The caller must close it or pass it to a channel.
    package let descriptor: CInt

    /// A socket that was bound before, by this process or another.
    package init(adopting descriptor: CInt) { self.descriptor = descriptor }

    /// - Parameter open: creates a socket of a family and type, like socket(2).
    /// - Throws: `IOError` with the system's error number.
    package init(
        _ address: SocketAddress, _ kind: Kind = .stream, port use: PortUse = .exclusive,
        open: (_ family: CInt, _ type: CInt) -> CInt = { socket($0, $1, 0) }
    ) throws(IOError) {
        let type = kind == .stream ? SOCK_STREAM : SOCK_DGRAM
        let flags = CInt(type.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue)
        var address = address
        var descriptor = open(CInt(address.protocol.rawValue), flags)
        if descriptor < 0, errno == EAFNOSUPPORT, let substitute = Self.withoutIPv6(address) {
            address = substitute
            descriptor = open(CInt(address.protocol.rawValue), flags)
        }
        guard descriptor >= 0 else { throw Self.error("socket") }
        self.descriptor = descriptor
        do throws(IOError) {
            if kind == .stream { try set(SOL_SOCKET, SO_REUSEADDR, 1) }
            if address.protocol == .inet6 { try set(CInt(IPPROTO_IPV6), IPV6_V6ONLY, 0) }
            if use == .further { try set(SOL_SOCKET, SO_REUSEPORT, 1) }
            guard address.withSockAddr({ bind(descriptor, $0, socklen_t($1)) }) == 0 else {
                throw Self.error("bind")
            }
            if use == .first { try set(SOL_SOCKET, SO_REUSEPORT, 1) }
        } catch {
            close(descriptor)
            throw error
        }
    }

    /// Replaces the address for all IPv6 interfaces by the one for all IPv4 interfaces. Returns nil
    /// for any other address.
    private static func withoutIPv6(_ address: SocketAddress) -> SocketAddress? {
        guard address.ipAddress == "::", let port = address.port else { return nil }
        return try? SocketAddress(ipAddress: "0.0.0.0", port: port)
    }

    private func set(_ level: CInt, _ option: CInt, _ value: CInt) throws(IOError) {
        var value = value
        let size = socklen_t(MemoryLayout<CInt>.size)
        guard setsockopt(descriptor, level, option, &value, size) == 0 else {
            throw Self.error("setsockopt")
        }
    }

    private static func error(_ call: String) -> IOError { IOError(errnoCode: errno, reason: call) }

    /// Describes why a port can't be opened.
    package static func reason(_ code: CInt) -> String {
        switch code {
        case EAFNOSUPPORT: "this machine has no IPv6"
        case EADDRNOTAVAIL: "this machine does not have the address"
        default: SystemError(number: code).text
        }
    }
}

extension SocketAddress {
    /// The address to listen on; nil if the host does not exist. Blocks while a name is looked up.
    ///
    /// Only names go to the resolver: on an IPv6-only machine it would map 127.0.0.1 into IPv6.
    package static func listening(on host: String, port: Int) -> SocketAddress? {
        (try? SocketAddress(ipAddress: host, port: port))
            ?? (try? SocketAddress.makeAddressResolvingHost(host, port: port))
    }
}

extension ServerBootstrap {
    /// Listens on a bound socket, and counts the bytes of the connections. The channel closes the socket.
    ///
    /// If NIO did not bind the socket itself, it listens before it reads its `backlog` option. So
    /// this method sets the length of the queue.
    ///
    /// - Parameter log: receives the failures to accept a connection.
    package func listen(on socket: BoundSocket, log: Logger? = nil) -> EventLoopFuture<any Channel>
    {
        withBoundSocket(socket.descriptor).flatMapThrowing { channel in
            // Before NIO's own handler, which sets an accepted connection up.
            try channel.pipeline.syncOperations.addHandler(
                AcceptedTrafficHandler(), position: .first)
            if let log {
                try channel.pipeline.syncOperations.addHandler(
                    AcceptFailureLog(log, port: channel.localAddress), position: .first)
            }
            guard Glibc.listen(socket.descriptor, BoundSocket.acceptQueueMax) == 0 else {
                throw IOError(errnoCode: errno, reason: "listen")
            }
            return channel
        }
    }
}
