internal import Game
internal import Link

/// From which copy a room continues on its new owner (docs/decisions/takeover.md).
enum TakeoverDecision {
    /// Another server may still offer a newer copy.
    case wait
    /// No server has a copy: the room does not exist.
    case noCopy
    /// This is the best copy, but servers that are gone may have had a newer one.
    case possiblyStale(RoomOffer)
    /// This copy is the newest.
    case takeOver(RoomOffer)

    /// - Parameters:
    ///   - ownCopy: the copy that this server holds itself.
    ///   - own: this server.
    init(
        on takeover: Takeover, of takeovers: Takeovers, ownCopy: RoomOffer?,
        at own: ServerInstance, in map: ServerMap
    ) {
        let ownCopyIsNewest =
            ownCopy.map { Self.isNewest($0, takeovers, at: own, in: map) } ?? false
        guard ownCopyIsNewest || takeovers.hasAllOffers(in: map, at: own) else {
            self = .wait
            return
        }
        // Sorted, because equal inputs must give equal effects.
        let candidates =
            takeover.offers.sorted { $0.key < $1.key }.map(\.value) + (ownCopy.map { [$0] } ?? [])
        // Of equal copies the one that was validated last: another may be possibly stale while it
        // is not.
        let best = candidates.max {
            ($0.epoch, $0.revision, $0.validated) < ($1.epoch, $1.revision, $1.validated)
        }
        guard let best else {
            self = .noCopy
            return
        }
        let isStale = !ownCopyIsNewest && Self.isPossiblyStale(best, in: map)
        self = isStale ? .possiblyStale(best) : .takeOver(best)
    }

    /// Whether this server's own copy is the newest: it held the room in the previous view, and
    /// each other holder is gone or has offered its copies.
    private static func isNewest(
        _ copy: RoomOffer, _ takeovers: Takeovers, at own: ServerInstance, in map: ServerMap
    ) -> Bool {
        copy.validated + 1 == map.number
            && copy.pair.allSatisfy {
                $0 == own || !map.contains($0) || takeovers.hasAllOffers(of: $0)
            }
    }

    /// Whether other servers may have taken the room over after this copy was validated, and have
    /// left with newer state.
    ///
    /// That is ruled out if, for each view since, one of the holders that it named is still
    /// here: that server would have offered its copy. A view that listed none of the room's earlier
    /// holders counts too, because servers outside of a view offer their copies as well.
    private static func isPossiblyStale(_ offer: RoomOffer, in map: ServerMap) -> Bool {
        ((offer.validated + 1)..<max(map.number, offer.validated + 1)).contains { number in
            guard let holders = map.holders(of: offer.room, in: number) else { return true }
            return !holders.isEmpty && !holders.contains { map.contains($0) }
        }
    }
}
