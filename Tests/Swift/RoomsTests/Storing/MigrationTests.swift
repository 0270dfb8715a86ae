import Core
import Game
import Gossip
import JSON
import Link
import TestSupport
import Testing

@testable import ClusterStore
@testable import Delivery
@testable import Rooms

/// Three voters with disks and some servers, before a migration in one direction.
private struct Cluster {
    let stage = DiskStage(ledgers: StageLedgers())
    let store: StageStore
    let disks: [DiskStage.Node]
    let direction: StorePhase
    let other = RoomCode("XYZ789")!

    init(before direction: StorePhase, servers: Int = 2) {
        (self.direction, store) = (direction, StageStore(stage))
        (stage.store, store.phase) = (store, direction == .entering ? nil : .inUse)
        disks = (0..<3).map { [stage] _ in stage.add(isServer: false) }
        stage.voters = disks
        for _ in 0..<servers { stage.add(hasDisk: false) }
        stage.agree()
    }

    var results: [JSONValue] { stage.results + store.results }
    var hasMigrated: Bool { stage.view?.store?.phase == (direction == .entering ? .inUse : nil) }

    func setSite(isDown: Bool) { (stage.ledgers!.isSiteDown, store.isSiteDown) = (isDown, isDown) }

    func migrate(_ phase: StorePhase? = nil) {
        store.phase = phase ?? direction
        stage.agree()
        stage.wait(500)
    }

    func addResult(_ id: String) {
        #expect(stage.ask(.order(.ofFour()), id: id, at: other)?.isCreated == true)
        #expect(stage.ask(.cancel, id: id, at: other)?.json?["state"] == "ended")
    }

    func state(of id: String) -> JSONValue? { stage.ask(.get, id: id, at: other)?.json?["state"] }
}

@Suite struct MigrationTests {
    private static let directions = [StorePhase.entering, .leaving]

    @Test(arguments: directions)
    func `orders, results and their deliveries move to the other side`(direction: StorePhase) {
        let cluster = Cluster(before: direction)
        cluster.addResult("delivered")
        cluster.setSite(isDown: true)
        cluster.addResult("owed")
        cluster.stage.startOrdered()
        cluster.migrate()
        #expect(cluster.hasMigrated)
        cluster.setSite(isDown: false)
        cluster.stage.finishHand()
        cluster.stage.wait(10_000)
        #expect(
            cluster.results.count == 3
                && cluster.store.results.count == (direction == .entering ? 2 : 1))
        #expect(["delivered", "owed", "m1"].allSatisfy { cluster.state(of: $0) == "ended" })
    }

    @Test(.tier(.check), arguments: directions)
    func `a crash of all at any step loses nothing`(direction: StorePhase) {
        for step in 0... {
            let cluster = Cluster(before: direction, servers: 1)
            let stage = cluster.stage
            cluster.setSite(isDown: true)
            cluster.addResult("owed")
            stage.startOrdered()
            stage.play(3)
            let before = stage.table?.snapshot(at: 0)
            var (rounds, wasOver) = (0, false)
            stage.onRound = {
                defer { rounds += 1 }
                guard rounds == step else { return }
                wasOver = cluster.hasMigrated
                for node in stage.nodes { stage.kill(node) }
            }
            cluster.migrate()
            stage.onRound = {}
            cluster.setSite(isDown: false)
            stage.restartAll()
            stage.wait(4_000)
            #expect(cluster.hasMigrated && stage.table?.snapshot(at: 0) == before, "step \(step)")
            #expect(
                cluster.state(of: "owed") == "ended" && !cluster.results.isEmpty, "step \(step)")
            if wasOver || rounds <= step { break }
        }
    }

    @Test func `a server that misses the decision for the keepers keeps its rooms`() {
        let cluster = Cluster(before: .leaving, servers: 1)
        let (stage, store) = (cluster.stage, cluster.store)
        stage.startOrdered()
        stage.play(3)
        let before = stage.table?.snapshot(at: 0)
        store.holdsDecision = true
        cluster.migrate()
        (stage.isolated, store.phase) = ([stage.owner.id], nil)
        stage.agree()
        stage.isolated = []
        stage.agree()
        stage.wait(12_000)
        #expect(before != nil && stage.table?.snapshot(at: 0) == before)
    }

    @Test(arguments: directions, [false, true])
    func `a last card in the pause waits for the decision`(direction: StorePhase, isCalledOff: Bool)
    {
        let cluster = Cluster(before: direction)
        let (stage, store) = (cluster.stage, cluster.store)
        stage.startOrdered()
        stage.playToLastCard()
        store.holdsDecision = true
        cluster.migrate()
        stage.play()
        stage.wait(3 * MigrationStep.pauseMax)
        #expect(!stage.isShown && cluster.results.isEmpty)
        if isCalledOff { store.phase = direction == .entering ? nil : .inUse }
        store.holdsDecision = isCalledOff
        stage.agree()
        stage.wait(1_000)
        #expect(stage.isShown && cluster.results.count == 1 && cluster.hasMigrated != isCalledOff)
    }

    @Test(arguments: directions)
    func `a room that ends after a failed attempt does not return`(direction: StorePhase) {
        let cluster = Cluster(before: direction)
        let stage = cluster.stage
        stage.seatFour()
        cluster.store.holdsDecision = true
        cluster.migrate()
        stage.agree()
        for player in 0..<4 { stage.input(player, .leave) }
        #expect(stage.table == nil)
        cluster.store.holdsDecision = false
        stage.wait(20_000)
        stage.restartAll()
        #expect(cluster.hasMigrated && stage.table == nil)
    }

    @Test(arguments: directions)
    func `it waits for a stored room that no server runs`(direction: StorePhase) {
        let cluster = Cluster(before: direction, servers: 1)
        let stage = cluster.stage
        stage.seatFour()
        stage.kill(stage.owner)
        let next = stage.add(hasDisk: false)
        cluster.migrate()
        #expect(!cluster.hasMigrated && next.server?.storageStatus.migrationObstacle != nil)
        stage.nodes[3].status = .left
        stage.agree()
        stage.wait(1_000)
        #expect(cluster.hasMigrated && stage.table != nil)
    }

    @Test(arguments: directions)
    func `a stop just before the decision is exact`(direction: StorePhase) {
        let cluster = Cluster(before: direction)
        let stage = cluster.stage
        stage.seatFour()
        stage.play(3)
        let before = stage.table?.snapshot(at: 0)
        cluster.store.holdsDecision = true
        cluster.migrate()
        for node in stage.nodes { node.server?.park(now: stage.now) }
        stage.wait(50)
        cluster.store.holdsDecision = false
        stage.wait(200)
        #expect(cluster.hasMigrated && stage.nodes.allSatisfy { $0.server?.hasParked != false })
        stage.restartAll()
        #expect(stage.table?.snapshot(at: 0) == before)
    }

    /// The first server then can't finish its part, but the others do.
    private func migrateUntilDiskHangs(_ cluster: Cluster) {
        let stage = cluster.stage
        stage.onRound = {
            guard cluster.store.disks.values.contains(where: { !$0.contents.rooms.isEmpty }) else {
                return
            }
            stage.ledgers?.hanging = [cluster.disks[1].id]
        }
        cluster.migrate()
        stage.onRound = {}
    }

    @Test func `a stop of all servers ends the pause at once`() {
        let cluster = Cluster(before: .entering)
        let stage = cluster.stage
        stage.seatFour()
        migrateUntilDiskHangs(cluster)
        let paused = stage.view?.number
        stage.draining = Set(stage.nodes.map(\.instance))
        cluster.store.announce()
        stage.wait(200)
        #expect(stage.view?.number != paused && !cluster.hasMigrated)
    }

    @Test func `a disk that hangs in the pause holds games up only for a while`() {
        let cluster = Cluster(before: .entering)
        let stage = cluster.stage
        stage.seatFour()
        migrateUntilDiskHangs(cluster)
        stage.play()
        #expect(!stage.isShown)
        stage.wait(MigrationStep.pauseMax + 500)
        #expect(stage.isShown && !cluster.hasMigrated)
    }

    @Test func `a ledger that returns late adds its results, and changes none`() {
        let cluster = Cluster(before: .entering)
        let (stage, late) = (cluster.stage, cluster.disks[2])
        cluster.addResult("known")
        stage.kill(late)
        stage.voters = Array(cluster.disks.prefix(2))
        let ledger = stage.ledgers!.disks[late.id]!
        var (changed, unknown) = (ledger.entry("known")!, ledger.entry("known")!)
        (changed.fingerprint, unknown.key, unknown.isDelivered) = (1, "unknown", false)
        for entry in [changed, unknown] { ledger.put(entry, due: nil) }
        cluster.migrate()
        stage.wait(8_000)
        #expect(cluster.hasMigrated && cluster.state(of: "unknown") == nil)
        stage.restart(late)
        stage.wait(2_000)
        #expect(cluster.state(of: "unknown") == "ended" && cluster.store.results.count == 1)
        #expect(
            cluster.store.disks[cluster.disks[0].id]?.contents.entries["known"]?.entry.fingerprint
                != 1)
        #expect(stage.ledgers!.disks.values.allSatisfy { $0.head == 0 })
    }

    @Test(arguments: directions)
    func `a side that is used again has nothing of its earlier time`(direction: StorePhase) {
        let cluster = Cluster(before: direction)
        let stage = cluster.stage
        stage.startOrdered()
        cluster.migrate()
        stage.ask(.cancel)
        cluster.migrate(direction == .entering ? .leaving : .entering)
        #expect(!cluster.hasMigrated && stage.view?.isMigrating == false)
        stage.restartAll()
        stage.wait(RoomSettings.newestCopyWaitMax + 5_000)
        #expect(stage.table == nil && cluster.results.map { $0["reason"] } == ["cancelled"])
    }
}
