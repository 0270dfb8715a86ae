internal import Core
internal import Link
internal import Logging
internal import NIOCore
internal import NIOHTTP1
internal import Sockets

/// The client of a connection: its address, and how it counts towards the connection limits. Used
/// on the connection's event loop.
///
/// Behind a trusted proxy, the address is first the proxy's. It becomes the client's, and counts as
/// such, once the proxy has named the client.
final class ClientAdmission {
    private let admission: Admission
    private let loop: ConnectionLoop
    private var origin: Admission.Origin?
    private(set) var address: Address?
    private(set) var decision: Admission.Decision
    /// Whether `X-Forwarded-For` names a further client before this one, as Google's load balancer does.
    private var mayBeProxy = false
    /// It calls `ended` before it goes away.
    private unowned let socket: StreamSocket

    /// So many may wait on each event loop, even if the other loops have used up `refusalsMax`.
    private static let refusedPerLoopMin = 16

    init(
        _ socket: StreamSocket, from peer: SocketAddress, admission: Admission, loop: ConnectionLoop
    ) {
        self.socket = socket
        self.admission = admission
        self.loop = loop
        address = Address(peer)
        origin = Admission.origin(of: address, limits: loop.limits)
        decision = admission.admit(origin)
        if decision == .admitted { loop.counters.count(.connectionsAccepted) } else { wait() }
    }

    /// Whether the current address belongs to a trusted proxy, which may name the client.
    var isProxy: Bool { address.map { loop.limits.isProxy($0) } ?? false }

    var isNodeFull: Bool { admission.connections >= loop.limits.connectionsMax }

    /// Whether the limits per address apply to the client.
    var isLimited: Bool { origin != nil }

    /// Replaces the address by the one that the proxy named.
    func identify(as address: Address) {
        self.address = address
        // With `optional`, the client itself may have named the address, through a proxy that
        // only forwards bytes. So no named address is exempt from the limits.
        let next =
            loop.limits.proxyProtocol == .optional
            ? Admission.Origin(address) : Admission.origin(of: address, limits: loop.limits)
        let before = decision
        decision = admission.reassign(decision, from: origin, to: next)
        origin = next
        if decision != before { wait() }
    }

    /// Replaces the address by the one in `X-Forwarded-For`, if the peer is a trusted proxy.
    func identify(by headers: HTTPHeaders) {
        guard isProxy,
            let client = ForwardedFor.client(headers, isTrusted: { loop.limits.isProxy($0) })
        else { return }
        mayBeProxy = ForwardedFor.client(headers, isTrusted: { _ in true }) != client
        identify(as: client)
    }

    /// Admits a refused connection on which a signed user has returned to a seat.
    func admit() {
        ended()
        decision = admission.adopt(origin)
        loop.counters.count(.connectionsAccepted)
    }

    /// Handles the end of the connection.
    func ended() {
        if decision != .admitted { loop.refused.removeAll { $0 === self } }
        admission.ended(origin, decision: decision)
    }

    /// Counts and logs a connection that a limit has turned away.
    func reportRefusal() {
        let perAddress = loop.limits.connectionsPerAddressMax
        switch decision {
        case .admitted: return
        case .refused(.connections):
            report(.connections, .refusedConnectionLimit, limit: loop.limits.connectionsMax)
        case .refused(.address):
            report(mayBeProxy ? .untrustedProxy : .address, .refusedAddressLimit, limit: perAddress)
        case .refused(.site):
            report(.site, .refusedAddressLimit, limit: perAddress * Admission.Origin.siteFactor)
        }
    }

    /// Lets a refused connection wait. If too many do, the oldest one closes, so that idle sockets keep no user out.
    private func wait() {
        if !loop.limits.admitsReturns { reportRefusal() }
        loop.refused.append(self)
        guard admission.hasTooManyRefused, loop.refused.count > Self.refusedPerLoopMin else {
            return
        }
        let oldest = loop.refused.removeFirst()
        if loop.limits.admitsReturns { oldest.reportRefusal() }
        oldest.socket.close()
    }

    private func report(_ reason: RefusalLog.Reason, _ event: Counter, limit: Int) {
        loop.counters.count(event)
        loop.refusals.log(reason, from: address, now: loop.now, ["limit": "\(limit)"])
    }
}

extension GatewayLimits {
    func isProxy(_ address: Address) -> Bool {
        proxies.contains { $0.contains(address) }
    }
}

/// Parses the `X-Forwarded-For` header, to which each proxy appends the address that it received
/// the request from.
enum ForwardedFor {
    /// Returns the client's address: the last one that does not belong to a trusted proxy. The
    /// client itself may have invented any address before that one.
    ///
    /// - Parameter isTrusted: whether an address belongs to a trusted proxy.
    /// - Returns: `nil` if the header is missing or its last entry is not an address.
    static func client(_ headers: HTTPHeaders, isTrusted: (Address) -> Bool) -> Address? {
        var client: Address?
        for entry in headers[canonicalForm: "x-forwarded-for"].reversed() {
            guard let address = address(entry) else { return client }
            client = address
            guard isTrusted(address) else { return client }
        }
        return client
    }

    /// Parses an address with or without a port: `192.0.2.7:1234`, `[2001:db8::7]:1234`.
    private static func address(_ entry: Substring) -> Address? {
        if let address = Address(host: String(entry), port: 0) { return address }
        if entry.hasPrefix("["), let end = entry.firstIndex(of: "]") {
            return Address(host: String(entry[..<end].dropFirst()), port: 0)
        }
        guard let colon = entry.lastIndex(of: ":") else { return nil }
        return Address(host: String(entry[..<colon]), port: 0)
    }
}
