public import Core
public import Game
public import Gossip
public import Link

/// What happens to a `LedgerMachine`.
public enum LedgerInput: Sendable {
    /// - Parameter isKeeper: whether the roster names this node as a keeper.
    case cluster(View, isKeeper: Bool)
    case linkUp(LinkID, server: NodeID)
    case linkDown(LinkID)
    case received(FrameBatch<LedgerFrame>, on: LinkID)
    /// Stores an event of this node or of another one.
    case post(SiteEntry)
    /// The end of the request that an effect asked for.
    case delivered(key: String, DeliveryOutcome)
    /// An operator has asked for events again, or a test has passed. This ends a pause.
    case resume
}

/// What the caller of `LedgerMachine` has to carry out.
public enum LedgerEffect: Equatable, Sendable {
    case send(FrameBatch<LedgerFrame>, on: LinkID)
    /// Post this to the site, and then pass `delivered`.
    case deliver(SiteEntry)
    /// Whether the keeper must stay linked to the servers, because no other ledger may have all
    /// entries of this one. It is false at the start.
    case needsLinks(Bool)
}

/// The part of a keeper that stores orders and results, and sends events to the site
/// (docs/decisions/results.md).
///
/// It has no I/O but its storage. A turn takes any number of inputs and commits once, and its
/// effects follow the commit. Times are monotonic milliseconds.
public struct LedgerMachine {
    private let storage: any LedgerStorage
    /// The events that the site wants; none without a webhook. Results are stored in any case.
    private let events: Set<WebhookEvent>
    public private(set) var status: LedgerStatus
    /// Why the storage has failed, until it works again.
    public private(set) var failure: StoreFailure?
    public private(set) var isSender = false
    private var servers = LinkedServers()
    private var peers = LedgerPeers()
    private var deliveries = Deliveries()
    private var patrol = OrderPatrol()
    private var timers: Timers
    private var retirement = Retirement()

    private struct Timers {
        /// When a ledger that no server has told of its peers counts as current.
        var currentAt: Milliseconds?
        var retryAt: Milliseconds?
    }

    /// Longer than links take to come up.
    private static let peersAwaitedMax: Milliseconds = 3_000
    private static let retryAfter: Milliseconds = 2_000
    /// A page of changes shares its link with the records of rooms.
    private static let pageEntriesMax = 128
    private static let pageBytesMax = 256 << 10

    public init(
        node: NodeID, storage: any LedgerStorage, events: Set<WebhookEvent>, now: Milliseconds
    ) {
        (self.storage, self.events) = (storage, events)
        status = LedgerStatus(node: node, identity: storage.identity, head: storage.head)
        status.hasWebhook = !events.isEmpty
        timers = Timers(currentAt: now + Self.peersAwaitedMax)
    }

    /// Why the site has not accepted the latest request.
    public var lastDeliveryFailure: String? { deliveries.lastFailure }

    var hasPeerWithWebhook: Bool { peers.all.contains(where: \.hasWebhook) }

    /// The rest of the pause that the site has asked for.
    func pause(at now: Milliseconds) -> Milliseconds? {
        deliveries.pausedUntil > now ? deliveries.pausedUntil - now : nil
    }

    /// When a turn is due without an input.
    public var nextDeadline: Milliseconds? {
        let times =
            timers.retryAt.map { [$0] }
            ?? [timers.currentAt, peers.deadline, deliveries.deadline, patrol.deadline]
        return (times + [servers.deadline]).compactMap { $0 }.min()
    }

    public mutating func turn(_ inputs: [LedgerInput], now: Milliseconds) -> [LedgerEffect] {
        var due: [SiteEntry] = []
        for input in inputs { observe(input, now: now) }
        // Lookups are answered even while writes fail: this ledger may be the only one with the entry.
        var isWriting = failure == nil || timers.retryAt ?? .max <= now
        do throws(StoreFailure) {
            if isWriting, failure != nil {
                try storage.setCursor(UInt64(now), of: status.node, identity: 0)
            }
            for input in inputs { try store(input, isWriting: isWriting, now: now) }
            if isWriting {
                due = try work(now: now)
                try storage.commit()
                (failure, timers.retryAt) = (nil, nil)
            }
        } catch {
            if isWriting { timers.retryAt = now + Self.retryAfter }
            (failure, due, isWriting) = (error, [], false)
            servers.discardFrames()
            peers.startOver()
        }
        noticeLoss(now: now)
        status.head = storage.head
        (status.isWorking, status.isRejected) = (isWriting, deliveries.isRejected)
        if !isWriting { isSender = false }
        var effects = servers.takeEffects(announcing: status, now: now)
        invariant(due.isEmpty || (isSender && failure == nil), "only committed entries are sent")
        for entry in due {
            invariant(!entry.isOrder, "an order is never sent")
            deliveries.sent(entry.key)
            effects.append(.deliver(entry))
        }
        if retirement.update(status, peers: peers, awaitsImport: servers.view?.store != nil) {
            effects.append(.needsLinks(retirement.needsLinks))
        }
        return effects
    }

    /// If entries were lost, the other ledgers must fill this one again.
    private mutating func noticeLoss(now: Milliseconds) {
        guard storage.identity != status.identity else { return }
        (status.identity, status.isCurrent) = (storage.identity, false)
        timers.currentAt = now + Self.peersAwaitedMax
        peers.outdatePulls()
    }

    /// Handles the part of an input that does not touch the storage, and so is never undone.
    private mutating func observe(_ input: LedgerInput, now: Milliseconds) {
        switch input {
        case .cluster(let view, let isKeeper):
            servers.view = view
            status.isKeeper = isKeeper
        case .linkUp(let link, let server): servers.linkUp(link, to: server)
        case .linkDown(let link):
            servers.linkDown(link)
            peers.linkDown(link)
        case .received(let batch, let link):
            for case .peers(let all) in batch.frames where servers.has(link) {
                peers.report(all.filter { $0.node != status.node }, on: link)
            }
        case .delivered(let key, let outcome): deliveries.finish(key, outcome, now: now)
        case .resume: deliveries.resume()
        case .post: break
        }
    }

    private mutating func store(_ input: LedgerInput, isWriting: Bool, now: Milliseconds)
        throws(StoreFailure)
    {
        switch input {
        case .received(let batch, let link):
            for frame in batch.frames { try handle(frame, on: link, isWriting, now: now) }
        case .post(let entry): if isWriting { try merge(entry, now: now) }
        case .delivered(let key, let outcome):
            if isWriting { try RetrySchedule(storage: storage, now: now).record(outcome, of: key) }
        case .cluster, .linkUp, .linkDown, .resume: break
        }
    }

    private mutating func handle(
        _ frame: LedgerFrame, on link: LinkID, _ isWriting: Bool, now: Milliseconds
    ) throws(StoreFailure) {
        switch frame {
        case .lookUp(let ticket, let key):
            servers.send(.answer(ticket: ticket, try storage.entry(key)), on: link)
        case .store(let ticket, let entry):
            guard isWriting else { return }
            let contradicting = try merge(entry, now: now)
            servers.send(.answer(ticket: ticket, contradicting), on: link)
        case .pull(let peer, let identity, let after):
            var (entries, through) = try page(
                after: LedgerCursor(identity: identity, change: after))
            if entries.isEmpty { (through, retirement.copied[peer]) = (storage.head, storage.head) }
            servers.send(
                .changes(peer: peer, identity: storage.identity, through: through, entries),
                on: link)
        case .changes(let peer, let identity, let through, let entries):
            guard isWriting else { return }
            for entry in entries { try merge(entry, now: now) }
            noticeLoss(now: now)
            guard !peers.dropOutdatedPull(of: peer) else { return }
            if !entries.isEmpty { try storage.setCursor(through, of: peer, identity: identity) }
            peers.finishPull(of: peer, identity: identity, head: entries.isEmpty ? through : nil)
        case .read(let ticket, let after):
            let (entries, change) = try page(after: after)
            let isLast = try storage.changes(after: change, limit: 1).isEmpty
            let through = LedgerCursor(
                identity: storage.identity, change: isLast ? storage.head : change)
            servers.send(.page(ticket: ticket, entries, through: through, isLast: isLast), on: link)
        case .imported(let through):
            guard servers.view?.hasKeepers == false,
                through == LedgerCursor(identity: storage.identity, change: storage.head)
            else { return }
            try storage.putAside()
        case .peers, .status, .answer, .check, .page: break
        }
    }

    /// Stores an entry, unless this ledger has it or a later one.
    ///
    /// - Returns: the stored entry, if the new one contradicts it.
    @discardableResult
    private mutating func merge(_ entry: SiteEntry, now: Milliseconds) throws(StoreFailure)
        -> SiteEntry?
    {
        if let event = entry.event, !entry.isResult, !events.contains(event) { return nil }
        let stored = try storage.entry(entry.key)
        if stored.map(entry.replaces) ?? true {
            invariant(stored?.isResult != true || entry.isResult, "a result is never taken back")
            invariant(stored?.isDelivered != true, "a delivered event never changes")
            let isDue = !entry.isOrder && !entry.isDelivered
            try storage.put(entry, due: isDue ? now : nil)
            if isDue { deliveries.add(entry.key) }
        }
        return stored.flatMap { entry.contradicts($0) ? $0 : nil }
    }

    private func page(after cursor: LedgerCursor) throws(StoreFailure) -> (
        [SiteEntry], through: UInt64
    ) {
        let after = cursor.identity == storage.identity ? cursor.change : 0
        var (entries, through, bytes) = ([SiteEntry](), after, 0)
        for (change, entry) in try storage.changes(after: after, limit: Self.pageEntriesMax)
        where bytes < Self.pageBytesMax {
            invariant(change > through, "changes are copied in their order")
            entries.append(entry)
            (through, bytes) = (change, bytes + entry.data.count + entry.ref.count)
        }
        return (entries, through)
    }

    /// Does what is due, and returns the entries to send to the site.
    private mutating func work(now: Milliseconds) throws(StoreFailure) -> [SiteEntry] {
        noticeLoss(now: now)
        if status.isKeeper {
            for (peer, link) in peers.startPulls(now: now) {
                let after = try storage.cursor(of: peer.node, identity: peer.identity)
                servers.send(
                    .pull(peer: peer.node, identity: peer.identity, after: after), on: link)
            }
        } else {
            peers.startOver()
        }
        if timers.currentAt ?? .max <= now { timers.currentAt = nil }
        // A ledger that has been away would repeat what the others have delivered meanwhile.
        status.isCurrent =
            status.isKeeper
            && (status.isCurrent
                || (peers.hasReports ? peers.hasCopiedAll : timers.currentAt == nil))
        status.isRejected = deliveries.isRejected
        isSender =
            status.isCurrent && servers.view?.usesStore != true
            && !peers.all.contains { $0.takesEntries && $0.isCurrent && $0.rank < status.rank }
        for (id, room) in try patrol.advance(in: isSender ? storage : nil, now: now) {
            servers.send(.check(id: id, room), toOwnerOf: room)
        }
        guard isSender, status.hasWebhook else {
            if status.isCurrent, hasPeerWithWebhook {
                try RetrySchedule(storage: storage, now: now).standBy()
            }
            deliveries.standBy(
                hasBacklog: deliveries.isRejected
                    ? !(try storage.schedule(limit: 1).isEmpty) : false)
            return []
        }
        return try deliveries.start(in: storage, now: now)
    }
}

/// Decides when a former keeper may stop linking to the servers.
private struct Retirement {
    /// The latest change of this ledger that each other one has confirmed.
    var copied: [NodeID: UInt64] = [:]
    private(set) var needsLinks = false
    /// The head that all keepers had copied when this ledger was none of them.
    private var handedOver: UInt64 = 0

    /// - Returns: whether `needsLinks` has changed.
    mutating func update(_ status: LedgerStatus, peers: LedgerPeers, awaitsImport: Bool) -> Bool {
        if status.isKeeper || awaitsImport {
            handedOver = 0
        } else if status.head > handedOver {
            let keepers = peers.all.filter(\.takesEntries)
            let isCopied = keepers.allSatisfy { copied[$0.node] == status.head }
            if isCopied, !keepers.isEmpty { handedOver = status.head }
        }
        guard needsLinks != (status.head > handedOver) else { return false }
        needsLinks.toggle()
        return true
    }
}

/// Goes through the open orders again and again, to find those whose rooms are lost.
private struct OrderPatrol {
    private var lastKey = ""
    /// Nil while there are no open orders.
    private(set) var deadline: Milliseconds?
    private var idleAtChange: UInt64?

    /// A round over 25,000 matches takes two minutes, and costs the servers nothing to speak of.
    private static let ordersPerStep = 200
    private static let interval: Milliseconds = 1_000

    /// - Parameter storage: nil while another ledger does this.
    mutating func advance(in storage: (any LedgerStorage)?, now: Milliseconds)
        throws(StoreFailure) -> [(String, RoomCode)]
    {
        guard let storage, storage.head != idleAtChange ?? 0 else {
            deadline = nil
            return []
        }
        guard deadline ?? now <= now else { return [] }
        let orders = try storage.orders(after: lastKey, limit: Self.ordersPerStep)
        idleAtChange = orders.isEmpty && lastKey.isEmpty ? storage.head : nil
        lastKey = orders.count < Self.ordersPerStep ? "" : orders[orders.count - 1].key
        deadline = now + Self.interval
        return orders.compactMap { order in order.room.map { (order.key, $0) } }
    }
}
