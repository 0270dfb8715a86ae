import Core
import Game
import Gossip
import Link
import PlayerProtocol
import Testing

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
        #expect(after.version > before.version && stage.counters.roomsDealtAnew == 1)
        #expect(stage.players.allSatisfy { $0.notices == ["dealt_anew"] })
        stage.finishHand()
        #expect(stage.isShown)
    }

    @Test func `the only server continues exactly after a crash`() {
        let node = stage.add()
        let before = play()
        stage.restart(node)
        #expect(stage.counters.roomsRestored == 1)
        expectExact(before)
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

    @Test func `servers without disks leave their rooms with a keeper`() {
        let keeper = stage.add(isServer: false)
        let servers = [stage.add(hasDisk: false), stage.add(hasDisk: false)]
        let before = play()
        for node in servers + [keeper] { stage.stop(node) }
        // After a restart, gossip has no record that they left.
        for node in servers { node.status = .failed }
        stage.add(hasDisk: false)
        stage.restart(keeper)
        expectExact(before)
    }

    @Test func `the last keeper takes exact records along when it stops first`() {
        let keeper = stage.add(isServer: false)
        let (first, second) = (stage.add(hasDisk: false), stage.add(hasDisk: false))
        let before = play()
        stage.stop(keeper)
        stage.restart(keeper, first, second)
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

    // MARK: No second owner

    @Test(arguments: [false, true])
    func `a room waits for servers that may still run`(isEndConfirmed: Bool) {
        let keeper = stage.add(isServer: false)
        let (first, second) = (stage.add(hasDisk: false), stage.add(hasDisk: false))
        let before = play()
        stage.kill(first, second)
        let third = stage.add(hasDisk: false)
        stage.agree()
        stage.wait(RoomLease.duration)
        #expect(stage.table == nil)
        #expect(third.server?.storageStatus.unprovenServers == [first.id, second.id])
        if isEndConfirmed {
            keeper.keeper?.recordEnd(of: [first.id, second.id], now: stage.now)
        }
        stage.wait(isEndConfirmed ? 50 : 30_000)
        expectNewDeal(before)
    }

    // MARK: Old files

    @Test(arguments: [false, true])
    func `a keeper that returns does not bring an ended room back`(voterHasDisk: Bool) {
        let voter = stage.add(hasDisk: voterHasDisk, isServer: false)
        let (first, second) = (stage.add(), stage.add())
        _ = play()
        stage.kill(first)
        stage.agree()
        stage.resumeAll()
        for player in 0..<4 { stage.input(player, .leave) }
        stage.wait(RoomLease.awaited)
        stage.kill(second)
        if voterHasDisk { stage.restart(voter) }
        #expect(first.records.count == 1)
        stage.restart(first)
        stage.wait(RoomLease.awaited)
        #expect(stage.table == nil && first.records.isEmpty)
    }

    @Test func `a keeper that missed a room's end is overruled by one that did not`() {
        let (server, keeper) = (stage.add(), stage.add(isServer: false))
        _ = play()
        keeper.isHanging = true
        for player in 0..<4 {
            stage.input(player, .leave)
            stage.wait(KeeperFeed.patience)
        }
        #expect(keeper.records.count == 1 && server.records.isEmpty)
        stage.restart(server, keeper)
        #expect(stage.table == nil && keeper.records.isEmpty)
    }

    @Test(arguments: [false, true])
    func `a late keeper's old record does not delete a drained server's copy`(moves: Bool) {
        let (voter, late) = (stage.add(isServer: false), stage.add(isServer: false))
        let drained = stage.add(hasDisk: false)
        let before = play()
        let (dead, owner) = (stage.add(hasDisk: false), stage.add(hasDisk: false))
        stage.kill(dead, late)
        stage.announce()
        stage.draining = [drained.instance]
        stage.agree(on: [dead])
        stage.agree(on: [owner])
        var servers = [owner]
        while moves, stage.owner === owner {
            servers.append(stage.add(hasDisk: false))
            stage.announce()
            stage.agree(on: servers)
        }
        #expect(stage.table == nil)
        stage.start(late)
        stage.announce()
        stage.wait(100)
        #expect(voter.records.count == 1)
        for node in stage.nodes { stage.kill(node) }
        stage.restart(voter, late, owner)
        stage.wait(RoomLease.awaited)
        expectExact(before)
    }

    @Test func `the rooms of another cluster are not restored`() {
        let node = stage.add()
        _ = play()
        stage.kill(node)
        stage.lineage += 1 << 40
        stage.restart(node)
        #expect(stage.table == nil && node.records.isEmpty)
    }

    @Test func `a server of release 0_2_0 gets no link, and the stored rooms stay`() {
        let keeper = stage.add(isServer: false)
        let server = stage.add(hasDisk: false)
        _ = play()
        stage.kill(server)
        server.version = "0.2.0"
        stage.restart(server)
        #expect(keeper.records.count == 1 && keeper.dialled.isEmpty)
    }

    // MARK: An exact record that is outdated

    private func playPastHangingDisk() -> Table {
        let node = stage.add()
        let before = play()
        node.isHanging = true
        stage.play()
        stage.wait(KeeperFeed.patience)
        stage.play(2)
        stage.restart(node)
        return before
    }

    @Test func `the hand is dealt anew if the players have seen more than the disk has`() {
        let before = playPastHangingDisk()
        stage.resume(0)
        #expect(stage.players[0].refusal == .unavailable)
        stage.resume(1)
        #expect(stage.players[1].notices == ["dealt_anew"])
        stage.players[1].notices = []
        stage.players[1].version = before.version
        expectNewDeal(before)
    }

    @Test func `one witness is enough if no other player returns`() {
        let before = playPastHangingDisk()
        stage.resume(0)
        stage.wait(Restoration.holdMax)
        #expect(stage.table?.position.handNumber == before.position.handNumber + 4)
    }

    @Test func `one player can't get new cards by naming a later version`() {
        let node = stage.add()
        let before = play()
        stage.restart(node)
        for _ in 0..<2 { stage.resume(0, version: before.version + 5) }
        stage.resume(1)
        stage.resume(2, version: before.version + 5)
        expectExact(before)
    }

    @Test func `after a clean stop no player can`() {
        let node = stage.add()
        let before = play()
        stage.stop(node)
        stage.restart(node)
        for player in 0..<4 { stage.resume(player, version: before.version + 5) }
        expectExact(before)
    }

    @Test(arguments: [1, 2], [1, 2])
    func `the token of a player whom the record lacks opens no other seat`(level: Int, crashes: Int)
    {
        let node = stage.add()
        stage.agree()
        stage.players = Array(repeating: .init(session: SessionID(0)), count: crashes + 2)
        for player in stage.players.indices { stage.players[player].profile.level = level }
        var options = options(turnSeconds: 0)
        options.hasStandIn = level > 1
        stage.attach(0, .create(name: "P0", options))
        let stored = (node.header, node.records)
        for player in 1...crashes {
            node.isHanging = true
            stage.attach(player, .join(name: "Lost", nil))
            stage.wait(KeeperFeed.patience)
            stage.kill(node)
            (node.header, node.records) = stored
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
        #expect(stage.table?.remaining(at: stage.now) ?? 0 > 29_900)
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
        #expect(stage.table == nil && node.records.isEmpty && stage.counters.roomsLost == 1)
    }
}
