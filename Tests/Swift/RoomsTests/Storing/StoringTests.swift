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
        for node in [first, second] { node.isHanging = true }
        for _ in 0..<60 where stage.isShown { stage.play() }
        #expect(stage.table?.position.handNumber == 2)
        #expect(first.writes + second.writes == writes)
        for node in [first, second] { node.isHanging = false }
        stage.wait(50)
        #expect(stage.isShown && first.writes + second.writes == writes + 2)
    }

    @Test func `a move that was made during a stall waits for the disk once the stall is over`() {
        let stage = DiskStage()
        let nodes = [stage.add(), stage.add()]
        stage.seatFour()
        for node in nodes { node.isHanging = true }
        stage.isOneMachine = true
        stage.agree()
        stage.wait(3_000)
        stage.play()
        #expect(stage.isShown)

        stage.delaysPeerFrames = true
        stage.play()
        for node in nodes { node.isHanging = false }
        stage.wait(100)
        for node in nodes { node.isHanging = true }
        stage.delaysPeerFrames = false
        stage.wait(100)
        #expect(!stage.isShown)
        for node in nodes { node.isHanging = false }
        stage.wait(100)
        #expect(stage.isShown)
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
        #expect(stage.isShown && stage.storedRooms(of: node).isEmpty)
    }

    @Test func `an ended room leaves the store`() {
        let stage = DiskStage()
        let node = stage.add()
        stage.seatFour()
        #expect(stage.storedRooms(of: node).count == 1)
        for player in 0..<4 { stage.input(player, .leave) }
        #expect(stage.table == nil && stage.storedRooms(of: node).isEmpty)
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
