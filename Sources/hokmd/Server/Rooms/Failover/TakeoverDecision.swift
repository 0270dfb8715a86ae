internal import Game
internal import Link
internal import RoomMessages

/// From which copy a room continues on its new owner (docs/decisions/rooms.md#takeover).
///
/// A former holder offers nothing both if it never got the room and if the room has ended. For
/// example, A is cut off, B and C play the match to its end, B dies, and A returns with the only copy.
/// Only C's tombstone shows that this copy is obsolete.
enum TakeoverDecision {
    /// Another server may still offer a newer copy.
    case wait
    /// These holders have offered nothing, and their tombstones are missing.
    case ask(Set<ServerInstance>)
    /// The room has ended or gone on after all copies, of which the newest has this epoch.
    case obsolete(epoch: UInt64)
    /// No server has a copy: the room does not exist.
    case noCopy
    /// This is the best copy, but servers that are gone may have had a newer one.
    case possiblyStale(RoomOffer)
    /// This copy is the newest.
    case takeOver(RoomOffer)

    /// - Parameter ownCopy: the copy that this server holds itself.
    init(
        on takeover: Takeover, for code: RoomCode, of takeovers: Takeovers, ownCopy: RoomOffer?,
        ownTombstone: @autoclosure () -> Tombstone, in cluster: ClusterStatus
    ) {
        let own = cluster.own
        let map = cluster.map
        let hasAllOffers = takeovers.hasAllOffers(in: map, at: own)
        // Sorted, because equal inputs must give equal effects.
        let candidates =
            takeover.offers.sorted { $0.key < $1.key }.map(\.value) + (ownCopy.map { [$0] } ?? [])
        // Of equal copies the one that was validated last: another may be possibly stale while it
        // is not.
        let best = candidates.max {
            ($0.epoch, $0.revision, $0.validated) < ($1.epoch, $1.revision, $1.validated)
        }
        guard let best else {
            let unanswered = Set(takeover.needsConfirmation ? map.holders(of: code) : [])
                .subtracting(takeover.tombstones.keys + [own])
            self = !hasAllOffers ? .wait : unanswered.isEmpty ? .noCopy : .ask(unanswered)
            return
        }
        if let ownCopy, Self.isNewest(ownCopy, takeovers, at: own, in: map) {
            self = .takeOver(best)
            return
        }
        // The other servers matter only if these can't vouch for the copy.
        let holders = Self.holders(since: best, in: map).filter(map.contains)
        guard holders.allSatisfy({ $0 == own || takeovers.hasAllOffers(of: $0) }) else {
            self = .wait
            return
        }
        let silent = holders.filter { ($0 == own ? ownCopy : takeover.offers[$0]) == nil }
        var tombstones = takeover.tombstones
        if silent.contains(own) { tombstones[own] = ownTombstone() }
        let unanswered = silent.subtracting(tombstones.keys)
        if tombstones.values.contains(where: { $0.obsoleteThrough >= max(best.epoch, 1) }) {
            self = hasAllOffers ? .obsolete(epoch: best.epoch) : .wait
        } else if !unanswered.isEmpty {
            self = .ask(unanswered)
        } else if Self.isPossiblyStale(best, tombstones, in: map) {
            self = hasAllOffers ? .possiblyStale(best) : .wait
        } else {
            self = .takeOver(best)
        }
    }

    /// The views between the one in which the copy was validated and the current one.
    private static func views(after copy: RoomOffer, in map: ServerMap) -> Range<UInt64> {
        (copy.validated + 1)..<max(map.number, copy.validated + 1)
    }

    /// The copy's own holders, and the room's holders in all known views since the copy.
    private static func holders(since copy: RoomOffer, in map: ServerMap) -> Set<ServerInstance> {
        let known = views(after: copy, in: map).suffix(ServerMap.keptMax)
        return Set(copy.pair + known.flatMap { map.holders(of: copy.room, in: $0) ?? [] })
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
    /// here and has deleted no tombstone of that time: that server would have sent a copy or a
    /// tombstone. A view that listed none of the room's earlier holders counts too, because servers
    /// outside of a view offer their copies as well.
    private static func isPossiblyStale(
        _ offer: RoomOffer, _ tombstones: [ServerInstance: Tombstone], in map: ServerMap
    ) -> Bool {
        views(after: offer, in: map).contains { number in
            guard let holders = map.holders(of: offer.room, in: number) else { return true }
            return !holders.isEmpty
                && !holders.contains {
                    map.contains($0) && (tombstones[$0]?.forgottenThrough ?? 0) < number
                }
        }
    }
}
