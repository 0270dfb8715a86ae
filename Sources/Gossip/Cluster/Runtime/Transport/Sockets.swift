internal import CKernel
internal import Core
internal import Glibc
internal import NIOCore
internal import Platform

/// The two sockets of a node's gossip, bound to the same address and port.
///
/// This type creates the sockets itself because datagrams are sent with `sendmsg` and not through
/// NIO. NIO closes a datagram channel when the system rejects a single packet (no route, or a
/// firewall's "not permitted"), and a node must continue after that
/// (docs/decisions/network.md#datagrams).
// Unchecked: the creator passes the object to one event loop, and only that loop uses it.
final class Sockets: @unchecked Sendable {
    /// Passed to NIO, which closes them.
    private(set) var datagrams: BoundSocket
    private(set) var streams: BoundSocket
    let address: Address
    /// Counts the datagrams, and the bytes of connections that this node opens.
    let meter = TrafficMeter()
    /// For each sender in the present burst of datagrams, the address of this machine to which it has sent.
    /// It accepts an answer only from that address (RFC 1122, section 4.1.3.5).
    var arrivals: [Address: Address] = [:]
    /// A duplicate of the datagram socket's descriptor, so that this type never uses a descriptor
    /// that NIO has closed.
    private var sender: CInt

    /// How many ports are tried if any port will do. The port must be free for both protocols.
    private static let triesMax = 32

    /// Binds both sockets. Port 0 chooses a port that is free for both.
    ///
    /// TCP chooses it, because Linux gives odd ports to listeners and even ones to outgoing connections. So
    /// no connection takes the port while the node restarts.
    init(_ requested: Address, inheriting old: GossipInheritance? = nil) throws(GossipError) {
        if let old {
            datagrams = BoundSocket(adopting: old.descriptors[0])
            streams = BoundSocket(adopting: old.descriptors[1])
            address = Address(boundTo: old.descriptors[0]) ?? requested
            sender = fcntl(old.descriptors[0], F_DUPFD_CLOEXEC, 0)
            return
        }
        var tries = 0
        while true {
            let streams = try Sockets.bound(.stream, requested)
            let address = Address(boundTo: streams.descriptor) ?? requested
            do throws(GossipError) {
                datagrams = try Sockets.bound(.datagram, address)
            } catch {
                close(streams.descriptor)
                tries += 1
                guard requested.port == 0, tries < Sockets.triesMax else { throw error }
                continue
            }
            self.streams = streams
            self.address = address
            sender = fcntl(datagrams.descriptor, F_DUPFD_CLOEXEC, 0)
            return
        }
    }

    /// Creates a new datagram socket after NIO has closed the old one.
    func rebindDatagrams() throws(GossipError) {
        // The duplicate keeps the port in use, so it must be closed first.
        closeSender()
        datagrams = try Sockets.bound(.datagram, address)
        sender = fcntl(datagrams.descriptor, F_DUPFD_CLOEXEC, 0)
    }

    func rebindStreams() throws(GossipError) {
        streams = try Sockets.bound(.stream, address)
    }

    func closeSender() {
        if sender >= 0 { close(sender) }
        sender = -1
    }

    deinit { closeSender() }

    /// Whether this socket can send to the address at all.
    func reaches(_ target: Address) -> Bool {
        guard target.port != 0, !target.isUnspecified else { return false }
        if target.isIPv4 != address.isIPv4, !address.isUnspecified { return false }
        if address.isIPv4, !target.isIPv4 { return false }
        return target.isLoopback || !address.isLoopback
    }

    /// Sends one datagram. Returns 0, or the error number that the system reported at once.
    func send(_ bytes: [UInt8], to target: Address) -> CInt {
        let isIPv6 = !address.isIPv4
        let sent = target.withSocketAddress(asIPv6: isIPv6) { pointer, length in
            arrivals[target]?.withSocketAddress(asIPv6: isIPv6) { source, _ in
                hokmd_send_datagram(sender, bytes, bytes.count, pointer, length, source)
            } ?? hokmd_send_datagram(sender, bytes, bytes.count, pointer, length, nil)
        }
        guard sent >= 0 else { return errno }
        meter.countSent(sent)
        return 0
    }

    private static func bound(
        _ kind: BoundSocket.Kind, _ address: Address
    ) throws(GossipError) -> BoundSocket {
        guard let requested = address.socketAddress else { throw .unknownHost(address.host) }
        do throws(IOError) {
            let socket = try BoundSocket(requested, kind)
            hokmd_prefer_stable_source(socket.descriptor)
            return socket
        } catch { throw .listening(address, error.errnoCode) }
    }
}
