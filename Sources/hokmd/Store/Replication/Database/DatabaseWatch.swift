internal import ClusterModel
internal import Core
internal import StoreMessages

/// What a node has found out about the database, by its own jobs and by reports.
struct DatabaseEvidence {
    var watermark: StorePosition?
    /// When a job of this node last succeeded.
    var reachedAt = Instant.longAgo
    var hasFailed = false
    var reports: [NodeID: (report: DatabaseReport, at: Instant)] = [:]
}

extension StoreTurn {
    mutating func run(_ work: DatabaseWork, in view: View) -> UInt64 {
        run(.database(work, DatabaseExpectation(in: view, watermark: database.watermark)))
    }

    mutating func report(to nodes: some Sequence<NodeID>, attempt: Int = 0) {
        let report = DatabaseReport(
            instance: own.instance, view: view, watermark: database.watermark,
            isUsable: !database.hasFailed && now < database.reachedAt + DatabaseWatch.freshFor)
        for node in nodes where node != own.id { send(.report(report), to: node, attempt: attempt) }
    }

    mutating func receive(_ report: DatabaseReport, from node: NodeID) {
        database.reports[node] = (report, now)
        if let watermark = report.watermark, watermark.isRelated(to: lineage) {
            database.watermark.advance(to: watermark)
        }
    }
}

/// Probes the database each second, and exchanges reports with the primary. So a wrong password on a node is
/// noticed before that node is needed, and the next primary has a watermark with which it can detect a rollback.
struct DatabaseWatch {
    private var probe: UInt64?
    /// Nil while the node has no view with a store.
    private(set) var deadline: Instant?
    /// Reports take turns among the servers, in case the link to one stalls.
    private var round = 0

    private static let interval = Duration.seconds(1)
    /// The next probe or report is overdue after this time.
    static let freshFor = interval * 3 / 2
    /// A node that sends no report for so long has no database, or no link.
    static let silenceMax = interval * 5

    /// Call this when the view or the links have changed.
    mutating func wake() { deadline = nil }

    mutating func advance(in view: View?, _ turn: inout StoreTurn) {
        guard let view, let list = view.store else {
            deadline = nil
            return
        }
        if let deadline, deadline > turn.now { return }
        round = deadline == nil ? 0 : round + 1
        deadline = turn.now + Self.interval
        let isPrimary = list.replicas.first?.node == turn.own.id
        probe = probe ?? turn.run(.probe(isPrimary: isPrimary), in: view)
        turn.report(
            to: isPrimary ? turn.roster.disks(in: view) : list.replicas.prefix(1).map(\.node),
            attempt: round)
        turn.database.reports = turn.database.reports.filter { [now = turn.now] in
            now < $1.at + Self.silenceMax
        }
    }

    mutating func finished(_ result: DiskResult, in turn: inout StoreTurn) {
        if result.ticket == probe { probe = nil }
        turn.database.hasFailed = result.failure != nil
        if case .reached = result.value { turn.database.reachedAt = turn.now }
    }
}
