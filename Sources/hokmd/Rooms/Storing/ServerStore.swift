internal import Core
internal import DequeModule
internal import Game
internal import Gossip
internal import Link

/// A `RoomStore` as `RoomServer` drives it, with the cluster, the links and the turns.
protocol ServerStore: RoomStore {
    /// Whether `review` has nothing to do.
    var isIdle: Bool { get }
    func status(of manager: RoomManager) -> StorageStatus

    func update(_ roster: KeeperRoster, in view: View?)
    func instanceChanged()
    func majorityChanged()
    func linkUp(_ link: LinkID, from node: NodeID, at own: ServerInstance)
    func linkDown(_ link: LinkID)
    func receive(
        _ message: ServerLinkMessage, on link: LinkID, from node: NodeID,
        _ manager: inout RoomManager)

    /// `.max` if nothing is due.
    func deadline(after now: Milliseconds) -> Milliseconds
    /// Does what is due, before the rooms' changes are replicated.
    func advance(_ manager: inout RoomManager)
    /// Sends the records and the events of this turn.
    func endTurn(_ manager: inout RoomManager)
    func takeOutgoing(view: UInt64, effects: inout Deque<RoomServerEffect>)

    /// Stores all rooms exactly, and stops them for good.
    func park(_ manager: inout RoomManager)
    /// Whether that is done, or can't be.
    func hasParked(_ manager: RoomManager) -> Bool
}

/// Why the site's request is refused.
enum StoreRefusal {
    static let noDisk = "no node can store matches: give one a state-dir"
    static let full =
        "results that the webhook has not accepted fill results-size; see hokmd webhooks status"
}
