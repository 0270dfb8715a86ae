import Core
import Game
import Gossip
import JSON
import Link
import PlayerProtocol
import Testing

@testable import Rooms

@Suite struct StoredResultTests {
    private let stage = DiskStage()
    private var store: StageStore { stage.store }

    @Test func `full disks do not count as agreeing`() {
        let (disks, _) = stage.found()
        stage.startOrdered()
        stage.playToLastCard()
        (disks[1].isFailing, disks[2].isFailing) = (true, true)
        stage.play()
        stage.wait(20_000)
        #expect(!stage.isShown && store.results.isEmpty)
        stage.kill(disks[0])
        (disks[1].isFailing, disks[2].isFailing) = (false, false)
        stage.agree()
        #expect(stage.isShown && store.results.count == 1)
        #expect(stage.ask(.order(.ofFour()))?.json?["state"] == "ended")
    }

    @Test(arguments: 0..<3)
    func `one hung disk delays a result by a second or two`(index: Int) {
        let (disks, _) = stage.found()
        stage.startOrdered()
        stage.playToLastCard()
        disks[index].isHanging = true
        stage.play()
        #expect(!stage.isShown)
        stage.wait(1_600)
        #expect(stage.isShown && store.results.count == 1 && store.listed.count == 2)
        disks[index].isHanging = false
        stage.wait(12_000)
        #expect(store.results.count == 1 && store.listed.count == 3)
    }

    @Test func `the store gets no result that the successor lacks`() {
        let (disks, servers) = stage.found()
        stage.startOrdered()
        stage.playToLastCard()
        stage.isolated = Set(servers.map(\.id))
        stage.play()
        stage.wait(5_000)
        #expect(store.disks[disks[0].id]!.contents.entries["m1"]?.stage == .order)
    }

    @Test func `a new owner stores the result that the old one could not`() {
        let (disks, _) = stage.found()
        stage.startOrdered()
        stage.playToLastCard()
        for disk in disks { stage.kill(disk) }
        stage.play()
        stage.kill(stage.owner)
        stage.restart(disks[0], disks[1], disks[2])
        #expect(store.results.map { $0["reason"] } == ["completed"])
    }

    @Test func `an undelivered result outlives the replacement of every disk`() {
        let (disks, _) = stage.found()
        store.isSiteDown = true
        stage.startOrdered()
        stage.finishHand()
        for disk in disks {
            stage.add(isServer: false)
            store.stop([disk])
            #expect(store.listed.count == 3 && !store.listed.contains(disk.id))
        }
        store.isSiteDown = false
        stage.wait(10_000)
        #expect(store.results.count == 1)
    }

    @Test func `an ID stays used after its result is pruned`() {
        let (disks, _) = stage.found(disks: 1)
        stage.startOrdered()
        stage.ask(.cancel)
        store.disks[disks[0].id]?.entryBytesMax = 0
        stage.wait(15_000)
        #expect(stage.table == nil && stage.ask(.get) == .notFound)
        #expect(stage.ask(.order(.ofFour()))?.isConflict == true && store.results.count == 1)
    }

    @Test func `an order whose room was not stored ends as lost`() {
        stage.durability = .off
        stage.found(disks: 1)
        stage.startOrdered()
        stage.restartAll()
        stage.wait(RoomSettings.newestCopyWaitMax + 5_000)
        #expect(store.results.map { $0["reason"] } == ["lost"])
    }
}
