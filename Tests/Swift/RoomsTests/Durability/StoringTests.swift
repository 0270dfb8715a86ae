import Game
import Link
import PlayerProtocol
import Testing

@testable import Rooms

@Suite struct StoringTests {
    @Test func `the only server shows a move when it is on disk`() {
        let stage = DiskStage()
        let node = stage.add()
        stage.seatFour()
        node.isHanging = true
        stage.play()
        #expect(!stage.isShown)
        node.isHanging = false
        stage.wait(1)
        #expect(stage.isShown)
    }

    @Test func `with a successor only the end of a hand waits for a disk`() {
        let stage = DiskStage()
        let (first, second) = (stage.add(), stage.add())
        stage.seatFour()
        let writes = first.writes + second.writes
        second.isHanging = true
        for _ in 0..<60 where stage.isShown { stage.play() }
        #expect(stage.table?.position.handNumber == 2)
        #expect(first.writes + second.writes == writes + 1)
        second.isHanging = false
        stage.wait(1)
        #expect(stage.isShown)
    }

    @Test func `a slow disk delays one move by a second, and counts again when it is fast`() {
        let stage = DiskStage()
        let node = stage.add()
        stage.seatFour()
        node.isHanging = true
        stage.play()
        stage.wait(KeeperFeed.patience)
        stage.play(3)
        #expect(stage.isShown)
        #expect(node.server?.storageStatus.lateKeepers == [node.id])
        node.isHanging = false
        stage.wait(200)
        #expect(node.server?.storageStatus.keepers == [node.id])
        let version = stage.table?.version
        stage.restart(node)
        #expect(stage.table?.version == version)
    }

    @Test func `a failing disk stops no game, and gets all rooms when it works again`() {
        let stage = DiskStage()
        let node = stage.add()
        stage.seatFour()
        let stored = node.records
        node.isFailing = true
        stage.finishHand()
        #expect(stage.isShown && node.records == stored)
        node.isFailing = false
        stage.wait(3_000)
        let version = stage.table?.version
        stage.restart(node)
        #expect(stage.table?.version == version)
    }

    @Test func `with move a game waits for a disk as long as it takes, and no turn times out`() {
        let stage = DiskStage(.move)
        let node = stage.add()
        stage.seatFour(turnSeconds: 30)
        node.isFailing = true
        stage.play()
        let version = stage.table?.version
        stage.wait(100_000)
        #expect(!stage.isShown)
        node.isFailing = false
        stage.wait(3_000)
        #expect(stage.isShown && stage.table?.version == version)
    }

    @Test func `a server that is off writes no room`() {
        let stage = DiskStage(.off)
        let node = stage.add()
        stage.seatFour()
        stage.finishHand()
        #expect(stage.isShown && node.records.isEmpty)
    }

    @Test func `an ended room leaves the store`() {
        let stage = DiskStage()
        let node = stage.add()
        stage.seatFour()
        #expect(node.records.count == 1)
        for player in 0..<4 { stage.input(player, .leave) }
        #expect(stage.table == nil && node.records.isEmpty)
    }

    @Test func `a node that is no keeper any more empties its store`() {
        let stage = DiskStage()
        let (first, second) = (stage.add(), stage.add())
        stage.seatFour()
        let third = stage.add(isServer: false)
        stage.voters = [first, third]
        stage.agree()
        #expect(second.records.count == 1 && third.records.count == 1)
        stage.wait(11_000)
        #expect(second.records.isEmpty && second.dialled.isEmpty)
    }

    @Test func `rooms pause when their server has seen no majority for the lease`() {
        let stage = DiskStage()
        stage.add(isServer: false)
        stage.add()
        stage.add()
        stage.seatFour()
        stage.wait(600_000)
        stage.seesMajority = false
        stage.announce()
        stage.wait(RoomLease.duration - 10_000)
        stage.play()
        #expect(stage.isShown)
        stage.wait(10_000)
        stage.play()
        #expect(!stage.isShown)
        stage.seesMajority = true
        stage.announce()
        stage.wait(11_000)
        #expect(stage.isShown)
    }

    @Test func `a process that wakes up after its lease does not renew it at once`() {
        var lease = RoomLease()
        lease.begin(now: 0)
        lease.renew(seesMajority: true, now: 5_000)
        lease.renew(seesMajority: true, now: 300_000)
        #expect(lease.isOver(at: 300_000))
        lease.renew(seesMajority: true, now: 305_000)
        #expect(!lease.isOver(at: 305_000))
    }
}
