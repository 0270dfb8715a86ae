internal import Delivery
internal import Game
internal import Link

/// All that rooms, copies, takeovers and the site's requests need from disks.
protocol RoomStore: AnyObject {
    /// - Parameter before: the servers of the previous view.
    func installed(_ cluster: ClusterStatus, after before: [ServerInstance], now: Milliseconds)

    /// Stores a changed room if it is due. The room's `storage` holds its frames back meanwhile, and
    /// the store then calls `RoomManager.wake`.
    func save(_ running: ReplicatedRoom, in turn: inout RoomsTurn)
    /// Stores a copy that this server keeps for one that drains.
    func save(
        _ copy: inout HeldCopy, of code: RoomCode, _ cluster: ClusterStatus, in turn: RoomsTurn)
    func remove(_ code: RoomCode, through epoch: UInt64)
    /// Whether a room that has ended stays until its successors and the store have its end.
    var copiesEnds: Bool { get }

    /// Whether stored rooms may still turn up in this view. They come by `RoomManager.expect`.
    var isSearching: Bool { get }
    /// Whether the room may be in a store that does not answer.
    func mayHave(_ code: RoomCode) -> Bool
    /// Whether no room can return any more, from a disk or with a server that was cut off.
    func hasAllRooms(in map: ServerMap) -> Bool
    func restore(_ missing: MissingRoom, by map: ServerMap, in turn: inout RoomsTurn)
        -> RestoreOutcome
    /// Call this when a takeover has ended, so that the room is not restored later.
    func forget(_ code: RoomCode)

    /// Whether the site gets the results of all matches.
    var reportsResults: Bool { get }
    /// Why the store takes no request of the site, or no new order.
    func refusal(ofOrder isOrder: Bool) -> String?
    /// Stores the first of a room's `unstored` events.
    func post(from running: ReplicatedRoom)
    func lookUp(_ id: String, query: UInt64, now: Milliseconds)
    /// Drops the lookups that are no longer needed. Call it regularly while one runs, or a `post`.
    func review(now: Milliseconds, isNeeded: (_ query: UInt64) -> Bool)
    func popAnswer(now: Milliseconds) -> StoreAnswer?
}

/// A room of which no server has a sure copy.
struct MissingRoom {
    let code: RoomCode
    let takeover: Takeover
    /// The best copy, which is possibly stale.
    let copy: RoomOffer?
    let isOwnCopyStored: Bool
    /// The epoch in which the room is known to have ended.
    let endedIn: UInt64?
    /// Whether other servers may still send views that this one has missed.
    let awaitsViews: Bool
}

enum RestoreOutcome {
    case notStored
    /// The room is stored, but a former holder may still play on.
    case wait
    case ended(epoch: UInt64)
    case restored(Room)
}

enum StoreAnswer {
    /// - Parameter view: the newest view that the store knows.
    case found(SiteEntry?, query: UInt64, view: UInt64)
    /// - Parameter isContradicted: whether the match has another order or result already.
    case posted(ReplicatedRoom, isContradicted: Bool)
    /// This order has no result, so its room may be lost.
    case check(id: String, RoomCode)
}

/// Why the site's request is refused.
enum StoreRefusal {
    static let noDisk = "no node can store matches: give one a state-dir"
    static let full =
        "results that the webhook has not accepted fill results-size; see hokmd webhooks status"
}
