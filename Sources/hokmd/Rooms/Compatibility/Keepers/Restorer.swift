internal import ClusterStore
internal import Core
internal import Game
internal import Gossip
internal import Link

/// Collects the keepers' orphans for this server, and decides which of them are current and when
/// they may be restored (docs/decisions/durability.md).
struct Restorer {
    private struct Inventory {
        let node: NodeID
        let view: UInt64
        let header: KeeperHeader
        var orphans: [RoomCode: StoredRoom]
        /// Also those of other servers.
        let orphanCount: Int
    }

    var roster = KeeperRoster() { didSet { if roster != oldValue { requestReview() } } }
    private var inventories: [LinkID: Inventory] = [:]
    /// The orphans of inventories that are still arriving.
    private var arriving: [LinkID: [RoomCode: StoredRoom]] = [:]
    private(set) var horizon: Horizon?
    /// The newest outdated record of each room, until a horizon covers it. A keeper that answers
    /// later may have an older one, of a writer whose last batches the others have missed.
    private var voided: [RoomCode: StoredRoom] = [:]
    /// The servers that the view no longer has, and since when.
    private var departed: [ServerInstance: Milliseconds] = [:]
    /// Keepers that did not answer in time, and are not waited for until they do.
    private var silent: Set<NodeID> = []
    private var viewInstalledAt: Milliseconds = 0
    /// Since when it has been possible that only an absent keeper has the rooms of some server.
    private var incompleteSince: Milliseconds?
    /// When `review` must be called next.
    private(set) var deadline: Milliseconds?

    // The results of the latest review.

    /// Whether a keeper may still send an orphan.
    private(set) var isWaiting = false
    /// The newest record of each room that has neither ended nor moved since.
    private(set) var orphans: [RoomCode: StoredRoom] = [:]
    /// The servers outside of the view that may still run rooms.
    private(set) var unproven: [ServerInstance] = []
    private(set) var mayRestore = false

    /// Keepers answer within milliseconds, unless their link is broken.
    private static let answerWaitMax: Milliseconds = 3_000
    private static let offersReviewInterval: Milliseconds = 100

    /// Whether no room can return any more, from a keeper or with a server that was cut off.
    func hasAllRooms(in map: ServerMap) -> Bool { horizon?.view == map.number && departed.isEmpty }

    // MARK: Events

    mutating func requestReview(at time: Milliseconds = .min) {
        deadline = min(deadline ?? time, time)
    }

    /// - Parameter before: the servers of the previous view.
    mutating func installed(_ map: ServerMap, after before: [ServerInstance], now: Milliseconds) {
        for server in before where !map.contains(server) { departed[server] = now }
        for server in map.servers { departed[server] = nil }
        (orphans, mayRestore, viewInstalledAt) = ([:], false, now)
        isWaiting = map.view.map { !roster.keepers(in: $0).isSubset(of: silent) } ?? false
        requestReview()
    }

    mutating func add(_ orphan: StoredRoom, on link: LinkID) {
        arriving[link, default: [:]][orphan.room] = orphan
    }

    mutating func completeInventory(
        _ header: KeeperHeader, orphanCount: Int, view: UInt64, on link: LinkID, from node: NodeID
    ) {
        inventories[link] = Inventory(
            node: node, view: view, header: header,
            orphans: arriving.removeValue(forKey: link) ?? [:],
            orphanCount: orphanCount)
        silent.remove(node)
        requestReview()
    }

    mutating func linkDown(_ link: LinkID) {
        (inventories[link], arriving[link]) = (nil, nil)
        requestReview()
    }

    /// Call this when the room runs here or has been given up.
    mutating func forget(_ room: RoomCode) {
        orphans[room] = nil
        // A loop over `keys` itself would copy all orphans with each change.
        for link in Array(inventories.keys) { inventories[link]?.orphans[room] = nil }
    }

    /// Returns the orphans that some keeper lacks, once. Rooms that have to wait must not depend on
    /// the keepers of the past.
    mutating func takeUnsharedOrphans(in view: UInt64) -> [StoredRoom] {
        var unshared: Set<RoomCode> = []
        for (link, each) in inventories where each.view == view {
            let lacking = orphans.filter { each.orphans[$0.key]?.isOlder(than: $0.value) ?? true }
            inventories[link]?.orphans.merge(lacking) { $1 }
            unshared.formUnion(lacking.keys)
        }
        return unshared.sorted { $0.number < $1.number }.compactMap { orphans[$0] }
    }

    // MARK: Decisions

    /// Decides anew by all that is known.
    ///
    /// - Returns: the orphans that are outdated, in the order of their codes.
    mutating func review(
        at own: ServerInstance, in map: ServerMap, seesMajority: Bool, hasAllOffers: Bool,
        now: Milliseconds
    ) -> [StoredRoom] {
        deadline = nil
        guard let view = map.view, map.contains(own) else { return [] }
        // Two keepers may have different records of the same rank, so the order must be fixed.
        let answers = inventories.sorted { $0.key.rawValue < $1.key.rawValue }.map(\.value).filter {
            $0.view == view.number && Lineage.areRelated($0.header.lineage, view.lineage)
        }
        for each in answers where each.header.horizon?.isNewer(than: horizon) == true {
            horizon = each.header.horizon
        }
        let keepers = roster.keepers(in: view)
        let answered = Set(answers.map(\.node))
        silent.formIntersection(keepers)
        let missing = keepers.subtracting(answered)
        isWaiting =
            !missing.isSubset(of: silent) && wait(until: viewInstalledAt + Self.answerWaitMax, now)
        if !isWaiting { silent.formUnion(missing) }
        let writers = answers.flatMap(\.header.writers).filter { horizon?.outdates($0) != true }
        findUnproven(among: writers, in: map, now: now)
        // Only a voter is sure to have been there when the rooms last ran.
        let voters = Set(view.voters.members.map(\.node))
        mayRestore =
            !isWaiting && seesMajority && unproven.isEmpty
            && (voters.isEmpty || !voters.isDisjoint(with: answered))
        if mayRestore, missing.isEmpty, voters.isSubset(of: answered), !answers.isEmpty,
            answers.allSatisfy({ $0.orphanCount == 0 }), Horizon(view).isNewer(than: horizon),
            knowsAllRooms(writers, in: map, now: now)
        {
            (horizon, incompleteSince, voided) = (Horizon(view), nil, [:])
        }
        let outdated = sortOrphans(of: answers)
        // An inventory also lacks a room whose record is from a server of the view. If that server has died,
        // the next view makes the record an orphan, so nothing is deleted before all servers have answered.
        guard hasAllOffers || outdated.isEmpty else {
            requestReview(at: now + Self.offersReviewInterval)
            return []
        }
        discard(outdated)
        return outdated
    }

    /// - Returns: whether that time is still to come. If so, a review follows then.
    private mutating func wait(until time: Milliseconds, _ now: Milliseconds) -> Bool {
        if time > now { deadline = min(deadline ?? time, time) }
        return time > now
    }

    private mutating func findUnproven(
        among writers: [WriterProgress], in map: ServerMap, now: Milliseconds
    ) {
        let ended = Set(writers.filter(\.hasEnded).map(\.server))
        let reported = Set(writers.map(\.server))
        for server in reported where !map.contains(server) {
            departed[server] = departed[server] ?? now
        }
        departed = departed.filter { server, since in
            !ended.contains(server) && !roster.hasEnded(server)
                && (reported.contains(server) || since + RoomSettings.newestCopyWaitMax > now)
        }
        unproven = departed.filter { wait(until: $0.value + RoomLease.awaited, now) }.keys.sorted()
    }

    /// Whether the keepers that have answered would know each room since the horizon. If not, the
    /// horizon waits as long for an absent keeper as a room waits for a lost copy.
    private mutating func knowsAllRooms(
        _ writers: [WriterProgress], in map: ServerMap, now: Milliseconds
    ) -> Bool {
        let views = map.views(from: horizon?.view ?? 0, through: map.number)
        // A keeper that lacks a server's last views may lack rooms that only its own disk has.
        let known = writers.filter { progress in
            let server = progress.server
            return progress.sequence > 0
                && (roster.isPresent(server.id)
                    || !views.contains {
                        $0.number > progress.view
                            && $0.server(server.id)?.instance == server.instance
                    })
        }.map(\.server)
        let servers = horizon?.servers ?? Set(views.flatMap(\.servers).map(\.serverInstance))
        let isComplete =
            (horizon != nil || map.missing == nil)
            && servers.subtracting(known).allSatisfy { map.contains($0) }
        let since = incompleteSince ?? now
        incompleteSince = isComplete ? nil : since
        return isComplete || !wait(until: since + RoomSettings.newestCopyWaitMax, now)
    }

    private mutating func sortOrphans(of answers: [Inventory]) -> [StoredRoom] {
        orphans = [:]
        for each in answers { orphans.merge(each.orphans) { $0.isOlder(than: $1) ? $1 : $0 } }
        let outdated = orphans.values.filter { stored in
            horizon?.isOrphan(stored) == true
                || voided[stored.room].map(stored.isOlder) == true
                || answers.contains { keeper in
                    // This keeper has received the record, and has deleted it since.
                    keeper.orphans[stored.room] == nil
                        && keeper.header.writers.contains {
                            $0.server == stored.writer && $0.sequence >= stored.sequence
                        }
                }
        }
        for each in outdated { orphans[each.room] = nil }
        return outdated.sorted { $0.room.number < $1.room.number }
    }

    private mutating func discard(_ outdated: [StoredRoom]) {
        for each in outdated {
            if voided[each.room].map(each.isOlder) != true { voided[each.room] = each }
            // An inventory for the next view may have a newer record already.
            for link in Array(inventories.keys)
            where inventories[link]?.orphans[each.room].map(each.isOlder) == false {
                inventories[link]?.orphans[each.room] = nil
            }
        }
    }
}
