internal import Core
import Gossip
import NIOCore
import NIOHTTP1

/// The client of a connection: its address, and how it counts towards the connection limits. Used
/// on the connection's event loop.
///
/// Behind a trusted proxy, the address is first the proxy's. It becomes the client's, and counts as
/// such, once the proxy has named the client.
final class ClientAdmission {
    private let admission: Admission
    private let limits: GatewayLimits
    private let counters: GatewayCounters
    private var origin: Admission.Origin?
    private(set) var address: Address?
    private(set) var decision: Admission.Decision

    init(
        at socketAddress: SocketAddress?, admission: Admission, limits: GatewayLimits,
        counters: GatewayCounters
    ) {
        self.admission = admission
        self.limits = limits
        self.counters = counters
        address = socketAddress.flatMap { Address($0) }
        origin = Admission.origin(of: address, limits: limits)
        decision = admission.admit(origin)
        if decision == .admitted { counters.count(.connections) }
        countRefusal()
    }

    /// Whether the current address belongs to a trusted proxy, which may name the client.
    var isProxy: Bool { address.map { limits.isProxy($0) } ?? false }

    /// The address that is passed to the session.
    var socketAddress: SocketAddress? {
        address.flatMap { try? SocketAddress(ipAddress: $0.host, port: Int($0.port)) }
    }

    /// Replaces the address by the one that the proxy named.
    func identify(as address: Address) {
        self.address = address
        let next = Admission.origin(of: address, limits: limits)
        let before = decision
        decision = admission.reassign(decision, from: origin, to: next)
        origin = next
        if decision != before { countRefusal() }
    }

    /// Replaces the address by the one in `X-Forwarded-For`, if the peer is a trusted proxy.
    func identify(by headers: HTTPHeaders) {
        guard isProxy,
            let client = ForwardedFor.client(headers, isTrusted: { limits.isProxy($0) })
        else { return }
        identify(as: client)
    }

    /// Handles the end of the connection.
    func ended() {
        admission.ended(origin, decision: decision)
    }

    private func countRefusal() {
        switch decision {
        case .admitted: return
        case .refused(.connections), .dropped(.connections):
            counters.count(.refusedConnectionLimit)
        case .refused(.address), .dropped(.address):
            counters.count(.refusedAddressLimit)
        }
    }
}

extension GatewayLimits {
    func isProxy(_ address: Address) -> Bool {
        proxies.contains { $0.contains(address) }
    }
}
