internal import NIOCore
internal import Synchronization

/// The listeners of one port on several event loops. It chooses the loop that serves a new connection.
///
/// The kernel spreads connections evenly. But each loop has wake-ups and links of its own, so the same players cost
/// less on one loop than on several (docs/decisions/network.md#event-loop).
package final class ListenerGroup: Sendable {
    /// A listener whose loop would serve the connections of the others.
    struct Offer {
        let listener: NIOLoopBound<SocketListener>
        let players: Int
    }

    /// An entry for each listener, by its number.
    private let offers = Mutex<[Offer?]>([])

    package init() {}

    /// Returns the number of a further listener.
    func add() -> Int {
        offers.withLock {
            $0.append(nil)
            return $0.count - 1
        }
    }

    /// Replaces the offer of a listener.
    ///
    /// - Returns: the listener of the offer with the most players; nil if this one has as many, or if there is none.
    func update(_ number: Int, offer: Offer?) -> NIOLoopBound<SocketListener>? {
        offers.withLock { all in
            all[number] = offer
            let fullest = all.lazy.compactMap(\.self).max { $0.players < $1.players }
            return fullest?.players == offer?.players ? nil : fullest?.listener
        }
    }
}
