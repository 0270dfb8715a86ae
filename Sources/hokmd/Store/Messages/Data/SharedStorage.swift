public import Core

/// A database that all nodes of the store share. Every method may block.
///
/// The reads of `StoreContents`, `write` and `confirm` succeed only for the node that has last *acquired* the
/// database, and only if the database has every write that this owner has made since. The database checks this in
/// the same transaction.
public protocol SharedStorage: StoreContents {
    /// The present state; nil unless this node owns the database. It becomes nil when `acquire` or a write fails.
    var owned: DatabaseState? { get }

    /// It needs no ownership. If this node's ownership is no longer valid, the call ends it.
    func inspect() throws(StoreFailure) -> DatabaseState
    /// Takes ownership and fences all earlier owners, if `former` is still the owner. A write that is under way
    /// either precedes the returned state or fails. That state is as durable as a write.
    func acquire(for owner: DatabaseOwner, from former: DatabaseOwner) throws(StoreFailure)
        -> DatabaseState
    /// Returns when the batch is durable. After a failure, the next `acquire` shows whether the write has committed.
    func write(_ batch: StoreBatch) throws(StoreFailure)
    func confirm() throws(StoreFailure)

    /// Reads these rows in one round trip, so that the next reads of them need none.
    func prefetch(_ keys: [StoreRow.Key]) throws(StoreFailure)
    /// The rooms that are sealed with a key that this node lacks.
    func unreadableRooms() throws(StoreFailure) -> [RoomID]
}

/// The view of the primary that has last acquired a database.
public struct DatabaseOwner: Equatable, Sendable {
    public var lineage: UInt64
    public var view: UInt64

    public init(lineage: UInt64 = 0, view: UInt64 = 0) {
        self.lineage = lineage
        self.view = view
    }
}

public struct DatabaseState: Equatable, Sendable {
    public var owner: DatabaseOwner
    /// Nil if the database has had no batch.
    public var position: StorePosition?

    public init(owner: DatabaseOwner, position: StorePosition?) {
        self.owner = owner
        self.position = position
    }
}
