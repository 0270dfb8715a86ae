internal import ClusterStore
internal import Core
internal import Delivery
internal import DequeModule
internal import Game
internal import Gossip
internal import Link

/// Copies orders, results and other events between the ledgers and the store, one page at a time.
///
/// Its progress is only in memory. After a crash another server begins again, which changes nothing
/// that was copied before.
struct ResultTransfer {
    private enum Step {
        case idle
        case readingLedger(NodeID, until: Milliseconds)
        case importing(NodeID, through: LedgerCursor, isLast: Bool, commands: Int)
        case readingStore
        case exporting(through: ExportCursor, isLast: Bool)
    }

    /// A ledger's node, or nil for the store.
    private typealias Source = NodeID?

    private let store: StoreClient
    private let keepers: KeeperClient
    private var step = Step.idle
    private var ticket: UInt64 = 0
    private var imported: [NodeID: LedgerCursor] = [:]
    private var exported = ExportCursor()
    /// The sources that were copied to their ends since `interrupt`.
    private var finished: Set<Source> = []
    private var nextRead: [Source: Milliseconds] = [:]

    private static let readTimeMax: Milliseconds = 3_000
    /// A source is read again and again, so that little is left to copy in the pause.
    private static let readInterval: Milliseconds = 1_000

    init(_ store: StoreClient, _ keepers: KeeperClient) {
        (self.store, self.keepers) = (store, keepers)
    }

    var isIdle: Bool { if case .idle = step { true } else { false } }

    /// A ledger that was away during the migration links to the servers when it returns.
    var hasLedgersToImport: Bool { !isIdle || ledgers.contains { $0.head > 0 } }

    private var ledgers: [LedgerStatus] {
        keepers.ledgers.statuses.filter { keepers.roster.readsStoreViews($0.node) }
    }

    /// Whether the other side has all that was stored before the latest `interrupt`.
    func hasCopiedAll(in view: View) -> Bool {
        view.store?.phase == .leaving
            ? finished.contains(nil)
            : keepers.roster.ledgers(in: view).union(ledgers.map(\.node)).allSatisfy {
                finished.contains($0)
            }
    }

    /// Gives up the page that is under way.
    mutating func interrupt(keepsProgress: Bool) {
        (step, finished, nextRead) = (.idle, [], [:])
        if !keepsProgress { (imported, exported) = ([:], ExportCursor()) }
    }

    mutating func receive(_ frame: LedgerFrame, in view: View, _ turn: borrowing RoomsTurn) {
        guard case .page(ticket, var entries, let through, let isLast) = frame,
            case .readingLedger(let node, _) = step
        else { return }
        let (now, seconds) = (turn.now, turn.tokens.earliest)
        if view.usesStore { entries.removeAll { $0.isExpiredOrder(at: seconds) } }
        for entry in entries { store.send(forMigration: .adopt(entry), now: now) }
        step = .importing(node, through: through, isLast: isLast, commands: entries.count)
    }

    mutating func advance(in view: View, now: Milliseconds, beginsPage: Bool = true) {
        switch step {
        case .idle: break
        case .readingLedger(let node, let until):
            guard until <= now else { return }
            (step, nextRead[node]) = (.idle, now + 10 * Self.readInterval)
        case .importing(let node, let through, let isLast, let commands):
            guard store.migrationReplies.count == commands else { return }
            (store.migrationReplies, imported[node]) = ([], through)
            if isLast, view.usesStore { keepers.ledgers.send(.imported(through), to: node) }
            finishPage(of: node, isLast: isLast, now: now)
        case .readingStore:
            guard case .exported(let page)? = store.migrationReplies.popFirst() else { return }
            for entry in page.entries {
                keepers.ledgers.start(.store(entry), for: .export, now: now)
            }
            step = .exporting(through: page.next, isLast: page.isLast)
            return advance(in: view, now: now, beginsPage: beginsPage)
        case .exporting(let through, let isLast):
            keepers.ledgers.review(now: now) { _ in false }
            guard keepers.ledgers.isIdle else { return }
            exported = through
            finishPage(of: nil, isLast: isLast, now: now)
        }
        if beginsPage { beginPage(in: view, now: now) }
    }

    private mutating func finishPage(of source: Source, isLast: Bool, now: Milliseconds) {
        (step, nextRead[source]) = (.idle, isLast ? now + Self.readInterval : nil)
        if isLast { finished.insert(source) }
    }

    private mutating func beginPage(in view: View, now: Milliseconds) {
        if view.store?.phase == .leaving {
            // The ledgers would accept an entry that only one of them has.
            let working = ledgers.filter(\.takesEntries).map(\.node)
            guard nextRead[nil] ?? now <= now,
                keepers.roster.ledgers(in: view).isSubset(of: working)
            else { return }
            store.send(forMigration: .migration(.export(exported)), now: now)
            step = .readingStore
        } else if let node = ledgers.map(\.node).min(by: {
            nextRead[$0] ?? .min < nextRead[$1] ?? .min
        }), nextRead[node] ?? now <= now {
            (ticket, step) = (ticket + 1, .readingLedger(node, until: now + Self.readTimeMax))
            keepers.ledgers.send(
                .read(ticket: ticket, after: imported[node] ?? LedgerCursor()), to: node)
        }
    }
}
