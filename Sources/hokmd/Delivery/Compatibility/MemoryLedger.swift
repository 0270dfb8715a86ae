package import Core
package import Game

/// A ledger's storage without a disk, for tests and the simulator.
package final class MemoryLedger: LedgerStorage {
    /// All that a disk would have.
    package struct Contents {
        package fileprivate(set) var entries: [String: SiteEntry] = [:]
        fileprivate var changes: [String: UInt64] = [:]
        fileprivate var due: [String: Milliseconds] = [:]
        fileprivate var waited: [String: Milliseconds] = [:]
        fileprivate var cursors: [NodeID: (identity: UInt64, change: UInt64)] = [:]
        fileprivate var head: UInt64 = 0

        package init() {}
    }

    package private(set) var identity: UInt64
    /// As of the latest commit.
    package private(set) var committed: Contents
    /// While this is set, commits with changes fail.
    package var failure: StoreFailure?
    private var present: Contents
    private var hasChanges = false

    package init(identity: UInt64, contents: Contents = Contents()) {
        (self.identity, committed, present) = (identity, contents, contents)
    }

    package var head: UInt64 { present.head }

    package func entry(_ key: String) -> SiteEntry? { present.entries[key] }

    package func put(_ entry: SiteEntry, due: Milliseconds?) {
        present.head += 1
        (present.entries[entry.key], present.changes[entry.key]) = (entry, present.head)
        reschedule(entry.key, due: due, waited: 0)
    }

    package func changes(after: UInt64, limit: Int) -> [(UInt64, SiteEntry)] {
        present.changes.filter { $0.value > after }.sorted { $0.value < $1.value }.prefix(limit)
            .compactMap { key, change in entry(key).map { (change, $0) } }
    }

    package func orders(after key: String, limit: Int) -> [SiteEntry] {
        let orders = present.entries.values.filter { $0.isOrder && $0.key > key }
        return Array(orders.sorted { $0.key < $1.key }.prefix(limit))
    }

    package func schedule(limit: Int) -> [(key: String, due: Milliseconds)] {
        present.due.sorted { ($0.value, $0.key) < ($1.value, $1.key) }.prefix(limit).map {
            ($0, $1)
        }
    }

    package func reschedule(_ key: String, due: Milliseconds?, waited: Milliseconds) {
        (present.due[key], present.waited[key], hasChanges) = (due, waited, true)
    }

    package func waited(_ key: String) -> Milliseconds { present.waited[key] ?? 0 }

    package func cursor(of node: NodeID, identity: UInt64) -> UInt64 {
        present.cursors[node].flatMap { $0.identity == identity ? $0.change : nil } ?? 0
    }

    package func setCursor(_ change: UInt64, of node: NodeID, identity: UInt64) {
        (present.cursors[node], hasChanges) = ((identity, change), true)
    }

    package func putAside() {
        (identity, committed, present) = (identity &+ 1 << 32, Contents(), Contents())
    }

    package func commit() throws(StoreFailure) {
        defer { (present, hasChanges) = (committed, false) }
        if hasChanges, let failure { throw failure }
        committed = present
    }
}
