internal import Core

/// The address at which other members know this node.
///
/// A founder can only guess its address, and a machine with two network cards may guess wrong. The
/// first packets from another machine settle it: the node keeps its address if one of them arrives
/// there, and otherwise takes the address at which the first one arrived.
struct HomeAddress {
    private enum State {
        /// The address with which the node joined; nil before that, and for loopback.
        case guessed(Address?)
        case doubted(arrival: Address, since: Instant)
        case settled(Address)
    }

    /// A new member sends to the announced address within this time, if it can reach it.
    static let doubtMax = Duration.milliseconds(500)

    private var state = State.guessed(nil)

    mutating func joined(at own: Address) {
        if case .guessed = state, !own.isLoopback { state = .guessed(own) }
    }

    /// Handles a packet of a proven member that was sent to the address `arrival`.
    mutating func received(from source: Address, at arrival: Address, own: Address, now: Instant) {
        if case .settled = state { return }
        // A packet from this machine has its destination as its source.
        guard !source.isLoopback, !source.hasHost(of: arrival) else { return }
        if arrival.hasHost(of: own) {
            state = .settled(own)
        } else if case .guessed = state {
            state = .doubted(arrival: arrival.with(port: own.port), since: now)
        }
    }

    mutating func address(own: Address, now: Instant) -> Address? {
        switch state {
        case .guessed(let address): return address
        case .settled(let address): return address
        case .doubted(let arrival, let since):
            guard since.duration(to: now) >= Self.doubtMax else { return own }
            state = .settled(arrival)
            return arrival
        }
    }
}
