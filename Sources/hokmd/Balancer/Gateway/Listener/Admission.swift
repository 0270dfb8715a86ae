internal import Core
internal import Synchronization

/// Limits the number of open connections, in total and per address.
///
/// All event loops share it. They call it when a connection begins and ends, never for a message.
final class Admission: Sendable {
    enum Decision: Equatable {
        case admitted
        /// A limit is reached. The connection waits for its refusal, unless a signed user returns on it.
        case refused(Reason)
    }

    enum Reason: Equatable {
        case connections
        case address
        case site
    }

    /// The unit that the limits per address count: an IPv4 address, or the /64 of an IPv6 address,
    /// which is the least that one subscriber gets.
    struct Origin: Hashable {
        var isIPv6: Bool
        /// Whether this is the /48 around an IPv6 origin.
        var isSite = false
        var bits: UInt64

        /// A /48 gets this multiple of each limit. One customer can have all of its 65,536 /64s
        /// (RFC 6177), but a mobile network spreads them over as many phones.
        static let siteFactor = 4

        /// The /48 for which an IPv6 origin counts too.
        var site: Origin? { isIPv6 ? Origin(isIPv6: true, isSite: true, bits: bits >> 16) : nil }
    }

    private struct State {
        var connections = 0
        var refusals = 0
        var byOrigin: [Origin: Int] = [:]
    }

    private let limits: GatewayLimits
    private let state = Mutex(State())

    init(limits: GatewayLimits) {
        self.limits = limits
    }

    /// The number of admitted connections that have not ended.
    var connections: Int { state.withLock { $0.connections } }

    var hasTooManyRefused: Bool { state.withLock { $0.refusals > limits.refusalsMax } }

    /// Counts a new connection. Each decision MUST be followed by a call of `ended`.
    func admit(_ origin: Origin?) -> Decision {
        state.withLock { state in
            if state.connections >= limits.connectionsMax {
                return refuse(.connections, &state)
            }
            if let limit = reachedLimit(of: origin, state) { return refuse(limit, &state) }
            count(1, for: origin, &state)
            state.connections += 1
            return .admitted
        }
    }

    /// Counts the connection of a returning user, even above the limits.
    func adopt(_ origin: Origin?) -> Decision {
        state.withLock { state in
            count(1, for: origin, &state)
            state.connections += 1
            return .admitted
        }
    }

    /// Counts a connection for another address, once a proxy has named the client.
    func reassign(_ decision: Decision, from origin: Origin?, to next: Origin?) -> Decision {
        guard decision == .admitted else { return decision }
        return state.withLock { state in
            count(-1, for: origin, &state)
            if let limit = reachedLimit(of: next, state) {
                state.connections -= 1
                return refuse(limit, &state)
            }
            count(1, for: next, &state)
            return .admitted
        }
    }

    func ended(_ origin: Origin?, decision: Decision) {
        state.withLock { state in
            switch decision {
            case .refused:
                state.refusals -= 1
            case .admitted:
                state.connections -= 1
                count(-1, for: origin, &state)
            }
        }
    }

    private func reachedLimit(of origin: Origin?, _ state: State) -> Reason? {
        guard let origin else { return nil }
        let limit = limits.connectionsPerAddressMax
        guard state.byOrigin[origin, default: 0] < limit else { return .address }
        guard let site = origin.site else { return nil }
        return state.byOrigin[site, default: 0] / Origin.siteFactor < limit ? nil : .site
    }

    private func count(_ change: Int, for origin: Origin?, _ state: inout State) {
        for case let unit? in [origin, origin?.site] {
            let number = state.byOrigin[unit, default: 0] + change
            state.byOrigin[unit] = number > 0 ? number : nil
        }
    }

    private func refuse(_ reason: Reason, _ state: inout State) -> Decision {
        state.refusals += 1
        return .refused(reason)
    }
}

extension Admission {
    /// Returns the unit that an address counts for, or `nil` if it is not counted.
    static func origin(of address: Address?, limits: GatewayLimits) -> Origin? {
        guard let address, !address.isLoopback || limits.countsLoopback else { return nil }
        // The address of a proxy is not counted, because all of its clients share it.
        guard !limits.isProxy(address) else { return nil }
        return Origin(address)
    }
}

extension Admission.Origin {
    init(_ address: Address) {
        self.init(
            isIPv6: !address.isIPv4,
            bits: address.isIPv4 ? UInt64(UInt32(truncatingIfNeeded: address.low)) : address.high)
    }
}
