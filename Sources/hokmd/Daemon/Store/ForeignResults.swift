import ClusterStore
internal import Core
import Delivery
import Dispatch
import Glibc
import Gossip
import Link
import Logging
import NIOCore
import Platform
import Store
import StoreFile
import Synchronization

/// Takes the orders, results and revocations of each `ForeignFile` to the primary. The site may still lack them,
/// and their IDs must stay used.
///
/// It blocks on a queue of its own. After a crash it begins again, which changes no stored entry.
final class ForeignResults: Sendable {
    private let disk: StoreThread
    private let queries: NodeQueries
    private let log: Logger
    private let queue = DispatchQueue(label: "foreign-results")
    /// The latest view for which the work was queued. Any refill may leave a file, and a view follows it.
    private let queued = Mutex<(lineage: UInt64, number: UInt64)>((0, 0))

    private static let retrySeconds: UInt32 = 1

    init(_ disk: StoreThread, _ queries: NodeQueries, log: Logger) {
        (self.disk, self.queries, self.log) = (disk, queries, log)
    }

    func start() {
        queries.gossip.subscribe { [self] update in
            guard update.snapshot.establishedPrimary != nil,
                let present = update.snapshot.view.map({ ($0.lineage, $0.number) }),
                queued.withLock({ exchange(&$0, with: present) }) != present
            else { return }
            queue.async { while !self.exportFiles() { sleep(Self.retrySeconds) } }
        }
    }

    /// Stores the entries of a `NodeRequest.adopt`.
    static func storeHere(_ page: [UInt8], _ queries: NodeQueries) async -> NodeAnswer {
        // A migration to the keepers could miss them.
        guard let commands = decode(page), let view = queries.gossip.snapshot.view,
            !view.hasKeepers,
            let store = queries.node.store,
            (try? await store.submit(commands, in: view.number))
                != nil
        else { return .refused(.unavailable, "\(queries.node.name) can't store the entries") }
        return .json(Array("{}".utf8))
    }

    private static func decode(_ page: [UInt8]) -> [StoreCommand]? {
        var reader = WireReader(page.span.bytes)
        let now = UInt64(clamping: NodeClock.now.earliest)
        return try? [StoreRow](from: &reader).compactMap { row in
            switch row {
            case .entry(_, let stored?):
                stored.entry.isExpiredOrder(at: now) ? nil : .adopt(stored.entry)
            case .revocation(let revocation): .revoke(revocation)
            case .header, .room, .entry(_, nil): nil
            }
        }
    }

    /// Returns false if it has to be repeated.
    private func exportFiles() -> Bool {
        let snapshot = queries.gossip.snapshot
        guard snapshot.establishedPrimary != nil, let view = snapshot.view,
            let paths = disk.foreignFiles(of: view.lineage)
        else { return false }
        var count = 0
        do {
            try ForeignFile.exportAll(paths) { page in
                var writer = WireWriter()
                page.write(to: &writer)
                while !send(.adopt(writer.bytes)) { sleep(Self.retrySeconds) }
                count += page.count
            }
        } catch { return false }
        if count > 0 {
            log.notice("results imported", metadata: ["entries": "\(count)"])
        }
        return true
    }

    private func send(_ request: NodeRequest) -> Bool {
        guard let primary = queries.gossip.snapshot.establishedPrimary else { return false }
        let answer = queries.gossip.eventLoop.makeFutureWithTask { [queries] in
            try await queries.send(request, to: primary, within: QueryLimits.answerTimeMax)
        }
        if case .json? = try? answer.wait() { return true }
        return false
    }
}

extension ClusterSnapshot {
    /// The primary of a store that is in use, once it has committed a batch.
    fileprivate var establishedPrimary: ClusterMember? {
        guard view?.hasKeepers == false, let first = view?.store?.replicas.first,
            first.state == .current, let member = self[first.node],
            member.instance == first.instance
        else { return nil }
        return member
    }
}
