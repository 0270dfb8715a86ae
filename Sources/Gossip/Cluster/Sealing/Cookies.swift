internal import Core

/// The cookies that this node received from nodes that did not know its instance. Such a node may
/// request one again. If the packet already contains the cookie, a lost packet during joining costs
/// one round trip instead of two.
struct Cookies: Sendable {
    private var kept: [(address: Address, cookie: UInt64, until: Instant)] = []

    mutating func add(_ cookie: UInt64, from address: Address, now: Instant) {
        kept.removeAll { $0.address == address || $0.until <= now }
        if kept.count == GossipLimits.cookiesMax { kept.removeFirst() }
        kept.append((address, cookie, now.advanced(by: Challenge.epoch)))
    }

    func cookie(for address: Address, now: Instant) -> UInt64? {
        kept.first { $0.address == address && $0.until > now }?.cookie
    }

    /// Called when the node changes to another instance, since cookies are valid for one instance
    /// only.
    mutating func removeAll() { kept.removeAll() }
}
