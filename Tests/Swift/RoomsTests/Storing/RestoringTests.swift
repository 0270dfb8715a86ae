import Core
import Game
import Gossip
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

@Suite struct RestoringTests {
    private let stage = DiskStage()

    /// Plays one hand and a part of the next.
    private func play(turnSeconds: Int = 0) -> Table {
        stage.seatFour(turnSeconds: turnSeconds)
        stage.finishHand()
        stage.play(7)
        return stage.table!
    }

    private func expectExact(_ before: Table) {
        stage.resumeAll()
        #expect(stage.table?.version == before.version)
        #expect(stage.table?.snapshot(at: 0) == before.snapshot(at: 0))
        #expect(stage.players.allSatisfy { $0.refusal == nil && $0.notices.isEmpty })
        stage.play()
        #expect(stage.isShown && stage.table?.version == before.version + 1)
    }

    private func expectNewDeal(_ before: Table) {
        stage.resumeAll()
        guard let after = stage.table else { return #expect(stage.table != nil) }
        #expect(after.position.score == before.position.score)
        #expect(after.position.hakem == before.position.hakem)
        #expect(after.position.handNumber == before.position.handNumber + 4)
        #expect(after.version > before.version && stage.counters[.roomsDealtAnew] == 1)
        #expect(stage.players.allSatisfy { $0.notices == ["dealt_anew"] })
        stage.finishHand()
        #expect(stage.isShown)
    }

    @Test func `a session that a restored room lacks is refused only if another has its seat`()
        throws
    {
        let node = stage.add()
        _ = play()
        stage.restart(node)
        stage.resume(0)
        for player in 0..<2 {
            stage.players[player].session = SessionID(UInt64(900 + player))
            try stage.rejoin(player, on: Seat.all[player])
        }
        #expect(stage.players.prefix(2).map(\.refusal) == [.badToken, nil])
    }

    @Test func `the hand is dealt anew when both holders crash, and only once`() {
        let (first, second) = (stage.add(), stage.add())
        let before = play()
        stage.restart(first, second)
        let version = stage.table?.version
        stage.restart(first, second)
        #expect(stage.table?.version == version)
        #expect(stage.table?.position.handNumber == before.position.handNumber + 4)
        stage.resumeAll()
        #expect(stage.players.allSatisfy { $0.notices == ["dealt_anew"] })
    }

    @Test func `a copy on the same machine is no reason to skip the disk`() {
        stage.isOneMachine = true
        let (first, second) = (stage.add(), stage.add())
        let before = play()
        stage.restart(first, second)
        expectExact(before)
    }

    @Test func `a room whose copy is unreadable is logged, and continues from the store`() {
        stage.durability = .move
        let nodes = [stage.add(), stage.add()]
        let before = play()
        stage.damagesOffers = true
        for owner in nodes where owner.server?.manager.rooms[stage.code] != nil {
            stage.restart(owner)
        }
        #expect(Set(stage.unreadable) == [stage.code])
        expectExact(before)
    }

    @Test func `tokens that players got during the hand work after a new deal`() {
        let (first, second) = (stage.add(), stage.add())
        let before = play()
        for _ in 0..<3 { stage.resumeAll() }
        stage.restart(first, second)
        expectNewDeal(before)
    }

    @Test func `with move both holders can crash`() {
        stage.durability = .move
        let (first, second) = (stage.add(), stage.add())
        let before = play()
        stage.restart(first, second)
        expectExact(before)
    }

    @Test func `servers without disks leave their rooms in the store`() {
        let disk = stage.add(isServer: false)
        let servers = [stage.add(hasDisk: false), stage.add(hasDisk: false)]
        let before = play()
        stage.store.stop(servers + [disk])
        // After a restart, gossip has no record that they left.
        for node in servers { node.status = .failed }
        stage.add(hasDisk: false)
        stage.restart(disk)
        expectExact(before)
    }

    @Test func `after a restart of all servers an ended room is refused for good`() {
        let (first, second) = (stage.add(), stage.add())
        _ = play()
        for player in 0..<4 { stage.input(player, .leave) }
        stage.restart(first, second)
        stage.attach(0, .watch)
        #expect(stage.players[0].refusal == .noSuchRoom)
    }

    private func playPastHangingDisk() -> Table {
        let node = stage.add()
        let before = play()
        node.isHanging = true
        stage.play()
        stage.wait(1_000)
        stage.play(2)
        stage.restart(node)
        return before
    }

    @Test(arguments: [1, 2])
    func `the token of a player whom the record lacks opens no other seat`(crashes: Int) {
        let node = stage.add()
        stage.agree()
        stage.players = Array(repeating: .init(session: SessionID(0)), count: crashes + 2)
        let options = options(turnSeconds: 0)
        stage.attach(0, .create(name: "P0", options))
        for player in 1...crashes {
            node.isHanging = true
            stage.attach(player, .join(name: "Lost", nil))
            stage.wait(1_100)
            stage.kill(node)
            stage.restart(node)
            #expect(stage.table?.position.freeSeats.count == 3)
        }
        stage.attach(crashes + 1, .join(name: "New", nil))
        #expect(stage.table?.position.freeSeats.count == 2)
        for player in 1...crashes {
            stage.resume(player)
            #expect(stage.players[player].refusal == .badToken)
        }
    }

    // MARK: Time

    @Test func `timers stand still until a player returns, and the turn gets its full time`() {
        let node = stage.add()
        let before = play(turnSeconds: 30)
        stage.wait(29_000)
        stage.restart(node)
        stage.wait(50_000)
        stage.resume(0)
        #expect(stage.table?.version == before.version)
        #expect(stage.table?.remaining(at: stage.now.tableTime) ?? 0 > 29_900)
    }

    @Test func `a day without a server does not count against tokens`() {
        let node = stage.add()
        _ = play()
        stage.wallClock += 20 * 3_600
        stage.play()
        let before = stage.table!
        stage.wallClock += 24 * 3_600
        stage.restart(node)
        expectExact(before)
    }

    @Test func `a room is given up after much more than a day without a server`() {
        let node = stage.add()
        _ = play()
        stage.wallClock += 29 * 3_600
        stage.restart(node)
        #expect(
            stage.table == nil && stage.storedRooms(of: node).isEmpty
                && stage.counters[.roomsLost] == 1)
    }
}
