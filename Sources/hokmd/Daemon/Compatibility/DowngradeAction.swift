import Admin
import Gossip
import NIOCore
import NIOPosix
import Rooms

/// Carries out `hokmd downgrade`: keeps the cluster in the format of release 0.3.0 until this node
/// restarts, and waits until that release can take the node's place.
struct DowngradeAction {
    let folder: String?
    let node: LocalNode
    let gossip: GossipService

    /// Begins the refusal after which the command asks again.
    static let waiting = "the migration waits for "

    private static let waitMax = Duration.seconds(5)
    /// After a migration the servers store all rooms again. A keeper that takes this long is late.
    private static let savingTime = Duration.milliseconds(1_200)
    private static let pollInterval = TimeAmount.milliseconds(100)

    func perform() async throws(AdminRefusal) -> String {
        guard node.storeURL == nil else {
            throw AdminRefusal(
                .conflict, "release 0.3.0 can't use PostgreSQL: first run hokmd store export")
        }
        gossip.update { $0.holdsKeepers = true }
        let end = ContinuousClock.now + Self.waitMax
        var clearSince = ContinuousClock.now
        repeat {
            try? await gossip.eventLoop.scheduleTask(in: Self.pollInterval) {}.futureResult.get()
            guard let awaited = await awaited() else { continue }
            clearSince = .now
            guard clearSince < end else { throw AdminRefusal(.unavailable, Self.waiting + awaited) }
        } while .now < clearSince + Self.savingTime
        return "the cluster stores its data as 0.3.0 does, until \(node.name) restarts: "
            + "now install 0.3.0 on \(node.name), and then on the other nodes"
    }

    private func awaited() async -> String? {
        let storage = try? await node.game?.rooms?.totals().get().storage
        let snapshot = gossip.snapshot
        guard snapshot.view?.store == nil else {
            return MigrationReport(snapshot, obstacle: storage?.migrationObstacle)?.waitsFor
                ?? "the next view"
        }
        if let late = storage?.lateKeepers.first { return "the disk of \(snapshot.name(of: late))" }
        guard let folder else { return nil }
        let isStored = try? await NIOSingletons.posixBlockingThreadPool.runIfActive {
            StoredFormat(folder: folder).isReadByRelease03
        }
        return isStored == true ? nil : "the disk of \(node.name)"
    }
}
