internal import Calls
internal import Gossip
internal import Link
internal import NIOCore
internal import StoreMessages

/// Sends rows to the store's primary in pages, and repeats each page until it has committed. Every method blocks.
struct RowSender {
    private struct Page {
        let rows: [StoreRow]
        /// False if the page has to be repeated.
        let isCommitted: EventLoopFuture<Bool>
    }

    /// The number of all rows, if it is known.
    var total: Int?
    private(set) var count = 0

    private let queries: NodeQueries
    private let showProgress: (String) -> Void
    private var rows: [StoreRow] = []
    private var bytes = 0
    private var pages: [Page] = []
    private var shownAt: ContinuousClock.Instant?

    /// A change of the primary takes about this long.
    private static let retryDelay = TimeAmount.milliseconds(200)
    /// With the largest entry, a page still fits into a query.
    private static let pageBytesMax = 96 << 10
    /// So many pages fill a batch while the previous one commits. Players' commands wait behind them.
    private static let pagesMax = 4
    private static let progressInterval = Duration.seconds(2)

    init(_ queries: NodeQueries, showProgress: @escaping (String) -> Void) {
        self.queries = queries
        self.showProgress = showProgress
    }

    mutating func add(_ row: StoreRow) {
        if shownAt.map({ .now - $0 >= Self.progressInterval }) ?? true {
            shownAt = .now
            showProgress("\(count)" + (total.map { " of \($0)" } ?? ""))
        }
        rows.append(row)
        bytes += row.byteCount
        count += 1
        if bytes >= Self.pageBytesMax { flush(leaving: Self.pagesMax - 1) }
    }

    /// Returns when all pages have committed.
    mutating func finish() { flush(leaving: 0) }

    private mutating func flush(leaving limit: Int) {
        if !rows.isEmpty { pages.append(send(rows)) }
        rows = []
        bytes = 0
        while pages.count > limit {
            if (try? pages[0].isCommitted.wait()) == true {
                pages.removeFirst()
            } else {
                try? queries.gossip.eventLoop.scheduleTask(in: Self.retryDelay) {}.futureResult
                    .wait()
                pages[0] = send(pages[0].rows)
            }
        }
    }

    private func send(_ rows: [StoreRow]) -> Page {
        let isCommitted = queries.gossip.eventLoop.makeFutureWithTask { [queries] () -> Bool in
            guard let primary = queries.gossip.snapshot.establishedPrimary else { return false }
            return (try? await queries.ask(primary, AdoptRows { $0.bytes = rows.plainBytes }))
                != nil
        }
        return Page(rows: rows, isCommitted: isCommitted)
    }
}

extension ClusterSnapshot {
    /// The store's primary, once it has committed a batch.
    var establishedPrimary: ClusterMember? {
        guard let first = view?.store?.replicas.first, first.state == .current,
            let member = self[first.node], member.instance == first.instance
        else { return nil }
        return member
    }
}
