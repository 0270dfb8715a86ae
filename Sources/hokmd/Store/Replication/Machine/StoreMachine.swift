internal import ClusterModel
internal import Core
internal import StoreMessages

/// The work that a primary requests from its state machine when all its earlier batches have committed.
struct BatchProposal: Equatable, Sendable {
    let view: View
    /// The position that the disk must have, and the position of the new batch.
    let base: StorePosition?
    let position: StorePosition
    let commands: [StoreCommand]
    let outcomes: [Outcome]
    /// Whether any node of the cluster has a webhook.
    let hasWebhook: Bool
    /// Whether the primary has settled without a replica that may have had newer data.
    var isUnproven = false
    /// Set if the rows may lack commits: the present time, in seconds since 1970.
    var gapEnd: UInt64?

    struct Outcome: Equatable, Sendable {
        let key: String
        let outcome: DeliveryOutcome
    }

    /// Whether this is the first batch of its primary in this view. The base may be uncommitted then.
    var isFirst: Bool { base?.view != position.view || base?.stamp != position.stamp }
}

struct PreparedBatch: Equatable, Sendable {
    /// Nil if nothing changes.
    var batch: StoreBatch?
    /// For the first commands: as many as have fit.
    var replies: [StoreReply] = []
    /// Committed events to send to the site now.
    var due: [SiteEntry] = []
    /// Orders that have neither a result nor a stored room.
    var orphanedOrders: [SiteEntry] = []
    /// The time until the next proposal is due without a command.
    var idleTime: Duration = .zero
    var site = SiteStatus()
}

/// The state of a primary's deliveries to the site, for metrics and alarms.
public struct SiteStatus: Equatable, Sendable {
    public var lastFailure: String?
    /// The rest of the pause that the site has asked for.
    public var pausedSeconds: Int?
    public var pruned = 0
    /// Whether undelivered results with a stake fill `results-size`, so that orders are refused.
    /// Guests' results do not count, or guests could keep a site from ordering.
    public var isFull = false
}

/// Prepares a primary's batches, and finds what is due: webhooks, pruning, and orders without a room.
struct StoreMachine {
    private let contents: any StoreContents
    private let events: Set<WebhookEvent>
    private let cluster: String
    private var deliveries = Deliveries()
    private var site = SiteStatus()
    /// One moment on the store's clock and on this node's.
    private var reference = (store: StoreTime.start, node: Instant.origin)
    private var upkeepAt = Instant.longAgo
    /// The key up to which the present round has checked the orders.
    private var checkedOrder = ""

    private static let upkeepInterval = Duration.seconds(1)
    /// A change of the primary loses at most this much of the store's time.
    private static let unwrittenTimeMax = Duration.seconds(600)
    /// A round over 25,000 matches takes two minutes.
    private static let ordersPerStep = 200

    init(_ contents: any StoreContents, events: Set<WebhookEvent>, cluster: String) {
        self.contents = contents
        self.events = events
        self.cluster = cluster
    }

    /// Ends a pause that the site has asked for.
    mutating func resumeDeliveries() { deliveries.resume() }

    mutating func prepare(_ proposal: BatchProposal, now: Instant) throws(StoreFailure)
        -> PreparedBatch
    {
        let stored = try contents.header()
        let header = advance(stored, for: proposal, now: now)
        precondition(header.time >= stored.time, "the store's clock never goes back")
        var transaction = Transaction(
            on: contents, header: header, in: proposal.view, events: events, cluster: cluster,
            hasWebhook: proposal.hasWebhook)
        var prepared = PreparedBatch(site: site)
        if let end = proposal.gapEnd { _ = try transaction.apply(.adopt(.gap(until: end))) }
        for each in proposal.outcomes { try transaction.record(each.outcome, of: each.key) }
        if upkeepAt <= now, !proposal.isFirst, transaction.byteCount < StoreBatch.bytesMax {
            try prune(&transaction, now: now)
            if !proposal.view.awaitsImport { prepared.orphanedOrders = try checkOrders() }
        }
        for command in proposal.commands where transaction.byteCount < StoreBatch.bytesMax {
            prepared.replies.append(try transaction.apply(command))
        }
        if proposal.isFirst || transaction.hasChanges
            || header.time - stored.time > Self.unwrittenTimeMax
        {
            prepared.batch = StoreBatch(
                base: proposal.base, position: proposal.position, rows: transaction.rows)
        }
        guard !proposal.isFirst else { return prepared }
        prepared.idleTime = max(.zero, upkeepAt - now)
        for each in proposal.outcomes {
            deliveries.finish(each.key, each.outcome, now: header.scheduleTime)
        }
        if !events.isEmpty, !proposal.view.awaitsImport {
            prepared.due = try deliver(after: proposal.outcomes, now: header.scheduleTime)
            for key in transaction.posted { deliveries.add(key) }
            let changesEntries = prepared.batch?.rows.last.map { $0.key >= .entry("") } ?? false
            let next = changesEntries ? .zero : deliveries.deadline.map { $0 - header.scheduleTime }
            if let next { prepared.idleTime = min(prepared.idleTime, next) }
        }
        prepared.site = site
        return prepared
    }

    private mutating func advance(
        _ stored: StoreHeader, for proposal: BatchProposal, now: Instant
    )
        -> StoreHeader
    {
        var header = stored
        if proposal.base?.stamp != proposal.position.stamp {
            reference = (store: header.time, node: now)
            // The clock of a recovered store may be hours behind the former one.
            deliveries.resume()
            header.scheduleLead += RetrySchedule.delays.upperBound + Self.unwrittenTimeMax
        }
        header.time = max(header.time, reference.store + (now - reference.node))
        if proposal.hasWebhook { header.owesUntil = header.time + StoredEntry.keptTime }
        return header
    }

    private mutating func prune(_ transaction: inout Transaction, now: Instant)
        throws(StoreFailure)
    {
        let count = try transaction.prune()
        let usage = try contents.usage()
        upkeepAt = count > 0 ? now : now + Self.upkeepInterval
        site.pruned += count
        site.isFull =
            count == 0 && transaction.header.time < transaction.header.owesUntil
            && usage.excessBytes > 0 && 2 * usage.undeliveredStakes > usage.entries
    }

    /// Such orders come from servers with `durability: off`, and from rooms that are unreadable.
    private mutating func checkOrders() throws(StoreFailure) -> [SiteEntry] {
        let orders = try contents.orders(after: checkedOrder, limit: Self.ordersPerStep)
        checkedOrder = orders.count < Self.ordersPerStep ? "" : orders[orders.count - 1].key
        var orphaned: [SiteEntry] = []
        for order in orders {
            if let code = order.room, try contents.room(code) == nil { orphaned.append(order) }
        }
        return orphaned
    }

    private mutating func deliver(after outcomes: [BatchProposal.Outcome], now: ScheduleTime)
        throws(StoreFailure) -> [SiteEntry]
    {
        let source = CommittedEvents(contents: contents, finished: Set(outcomes.map(\.key)))
        let due = try deliveries.start(in: source, now: now)
        for entry in due { deliveries.sent(entry.key, now: now) }
        site.lastFailure = deliveries.lastFailure
        site.pausedSeconds =
            deliveries.pausedUntil > now
            ? Int((deliveries.pausedUntil - now).inSeconds.rounded(.up)) : nil
        return due
    }
}

/// The stored events, without those whose requests have just ended.
private struct CommittedEvents: DeliverySource {
    let contents: any StoreContents
    let finished: Set<String>

    func entry(_ key: String) throws(StoreFailure) -> SiteEntry? {
        guard !finished.contains(key), let stored = try contents.entry(key) else { return nil }
        return stored.stage == .scheduled ? stored.entry : nil
    }

    func schedule(limit: Int) throws(StoreFailure) -> [(key: String, due: ScheduleTime)] {
        try contents.schedule(limit: limit + finished.count).filter { !finished.contains($0.key) }
    }
}
