import Core
import Game
import Gossip
import JSON
import PlayerProtocol
import StoreReplication
import Testing

@testable import RoomMessages
@testable import Rooms

@Suite struct StoredRoomTests {
    @Test func `a lease ends well before the others restore its rooms`() {
        #expect(RoomLease.duration + .seconds(30) <= ViewTiming().departure)
    }

    private let stage = DiskStage()
    private var store: StageStore { stage.store }

    /// Plays one hand and a part of the next.
    @discardableResult
    private func play() -> Table {
        stage.seatFour()
        stage.finishHand()
        stage.play(7)
        #expect(stage.isShown)
        return stage.table!
    }

    private func expect(
        _ before: Table, isExact: Bool, sourceLocation: SourceLocation = #_sourceLocation
    ) {
        stage.resumeAll()
        let after = stage.table?.position
        #expect(after?.score == before.position.score, sourceLocation: sourceLocation)
        #expect(
            (stage.table?.snapshot(at: 0) == before.snapshot(at: 0)) == isExact,
            sourceLocation: sourceLocation)
        #expect(
            stage.players.allSatisfy { $0.notices == (isExact ? [] : ["dealt_anew"]) },
            sourceLocation: sourceLocation)
        stage.finishHand()
        #expect(stage.isShown, sourceLocation: sourceLocation)
    }

    private func expectEnded(sourceLocation: SourceLocation = #_sourceLocation) {
        stage.attach(0, .watch)
        #expect(
            stage.table == nil && stage.players[0].refusal == .noSuchRoom,
            sourceLocation: sourceLocation)
        #expect(
            store.listed.allSatisfy { store.disks[$0]!.contents.rooms.isEmpty },
            sourceLocation: sourceLocation)
    }

    @Test func `the only server continues exactly, whatever versions its players name`() {
        stage.add()
        let before = play()
        stage.restartAll()
        for player in 0..<4 { stage.resume(player, version: before.version + 1) }
        expect(before, isExact: true)
    }

    @Test(arguments: [Durability.auto, .move])
    func `after a crash of all, only auto deals the hand anew`(durability: Durability) {
        stage.durability = durability
        stage.found()
        let before = play()
        stage.restartAll()
        expect(before, isExact: durability == .move)
    }

    @Test func `an exact record becomes a checkpoint before the next unstored move`() {
        stage.found(servers: 1)
        play()
        stage.add(hasDisk: false)
        stage.agree()
        stage.resumeAll()
        stage.play(2)
        let before = stage.table!
        stage.restartAll()
        expect(before, isExact: false)
    }

    @Test func `a move that the last successor has missed waits for the store`() {
        let (disks, servers) = stage.found()
        play()
        stage.kill(servers.first { $0 !== stage.owner }!)
        stage.play()
        for disk in disks { disk.isHanging = true }
        stage.agree()
        #expect(!stage.isShown)
        for disk in disks { disk.isHanging = false }
        stage.wait(100)
        #expect(stage.isShown)
    }

    @Test func `moves and a failover write no room`() {
        let (disks, _) = stage.found(servers: 3)
        play()
        let stored = store.disks[disks[0].id]!.contents.rooms
        stage.play(3)
        stage.kill(stage.owner)
        stage.agree()
        #expect(stage.table != nil && store.disks[disks[0].id]!.contents.rooms == stored)
    }

    @Test(arguments: [[[0, 1, 2, 3, 4]], [[3, 4], [0, 1, 2]], [[0], [1], [2]], [[3], [4]]])
    func `clean stops in any order are exact`(groups: [[Int]]) {
        stage.found()
        let before = play()
        for group in groups { store.stop(group.map { stage.nodes[$0] }) }
        stage.restartAll()
        expect(before, isExact: true)
    }

    /// Found by cluster seed 154594118626.
    @Test func `a new server that stops stores the rooms that a late view gives it`() {
        let (disks, servers) = stage.found()
        let before = play()
        let new = stage.add(hasDisk: false)
        stage.announce()
        new.server?.handle(.park, now: stage.now)
        stage.wait(100)
        stage.draining = Set(servers.map(\.instance))
        stage.choose(servers + [new])
        stage.wait(100)
        #expect(new.server?.hasParked == true)
        #expect(store.disks[disks[0].id]?.contents.rooms[stage.code.id]?.isExact == true)
        #expect(new.server?.manager.counters[.roomsTakenOver] == 1)
        stage.restartAll()
        expect(before, isExact: true)
    }

    @Test func `a record stays exact when another stopping server has left`() {
        let (disks, _) = stage.found()
        play()
        let spare = stage.add(hasDisk: false)
        stage.draining = [spare.instance]
        stage.agree()
        stage.draining = Set(stage.nodes.filter(\.isServer).map(\.instance))
        for _ in 0..<2 {
            stage.announce()
            stage.wait(100)
            #expect(store.disks[disks[0].id]?.contents.rooms[stage.code.id]?.isExact == true)
            stage.draining.remove(spare.instance)
        }
    }

    @Test func `a server that suspects the voters denies no room`() {
        stage.add(hasDisk: false, isServer: false)
        stage.add(hasDisk: false)
        stage.agree()
        stage.players = [.init(session: SessionID(0))]
        for (status, answer) in [
            (MemberStatus.suspect, ErrorCode.unavailable), (.alive, .noSuchRoom),
        ] {
            stage.voters[0].status = status
            stage.announce()
            stage.attach(0, .watch)
            #expect(stage.players[0].refusal == answer)
        }
    }

    @Test func `an unlisted disk does not stop while it may be the newest`() {
        let (disks, _) = stage.found()
        stage.agree()
        var machine = StoreNode(disks[1].instance, stamp: 1)
        let before = stage.view!
        var roster = StoreRoster()
        for node in stage.nodes {
            var metadata = Metadata(modes: .server, disk: node.disk, lineage: stage.lineage)
            metadata.capabilities = .ours
            roster.update(node.id, instance: node.number, .alive, metadata)
        }
        for (step, state) in zip(UInt64(1)..., StoreView.Replica.State.allCases) {
            let view = View(
                number: before.number + step, lineage: before.lineage, servers: before.servers,
                voters: before.voters,
                store: StoreView(replicas: [
                    .init(node: disks[0].id, instance: disks[0].number, state: state)
                ]))
            machine.update(view: view, roster: roster, seesMajority: true, now: stage.now)
            machine.beginStop(now: stage.now)
            #expect(machine.hasStopped == (state == .current))
        }
    }

    @Test func `a primary that drains does not leave the store to a disk that has just died`() {
        let (disks, _) = stage.found(disks: 2)
        play()
        stage.kill(disks[1])
        disks[1].status = .alive
        stage.draining = [disks[0].instance]
        stage.announce()
        stage.wait(100)
        #expect(store.listed.contains(disks[0].id))
    }

    @Test func `servers that have stopped hold up no restore, although gossip forgets them`() {
        let (disks, servers) = stage.found(disks: 1)
        let before = play()
        store.stop(disks + servers)
        for server in servers { server.status = .failed }
        stage.add(hasDisk: false)
        stage.restart(disks[0])
        expect(before, isExact: true)
    }

    @Test func `a room waits for servers that may still run`() {
        let (_, servers) = stage.found()
        let before = play()
        stage.kill(servers[0], servers[1])
        let third = stage.add(hasDisk: false)
        stage.agree()
        #expect(stage.table == nil && third.server?.storageStatus.heldRooms == 1)
        store.endsLeases = true
        stage.agree()
        expect(before, isExact: false)
    }

    @Test func `a table without a stake plays on past full disks, and is stored afterwards`() {
        let (disks, _) = stage.found()
        play()
        for disk in disks { disk.isFailing = true }
        stage.finishHand()
        #expect(!stage.isShown)
        stage.wait(1_100)
        #expect(stage.isShown)
        for disk in disks { disk.isFailing = false }
        stage.wait(1_000)
        let before = stage.table!
        stage.restartAll()
        expect(before, isExact: false)
    }

    @Test func `a player who has seen unstored moves gets the whole state`() {
        let node = stage.add()
        let before = play()
        node.isHanging = true
        stage.play()
        stage.wait(1_100)
        stage.restartAll()
        let mover = before.turn!.seat.index
        stage.resume(mover)
        stage.play()
        let other = (mover + 1) % 4
        #expect(stage.players[other].version == stage.table?.version)
        stage.resume(other)
        #expect(stage.players[other].gotState)
        stage.resume(other)
        #expect(!stage.players[other].gotState)
    }

    @Test func `without a majority and a store, a table pauses when its lease ends`() {
        let (disks, _) = stage.found()
        play()
        for disk in disks { stage.kill(disk) }
        stage.seesMajority = false
        stage.announce()
        stage.wait(RoomLease.duration - 10_000)
        stage.play()
        #expect(stage.isShown)
        stage.wait(15_000)
        stage.play()
        #expect(!stage.isShown)
    }

    @Test func `a stored room is not denied while the store is away`() {
        let (disks, _) = stage.found()
        play()
        for node in stage.nodes { stage.kill(node) }
        stage.restart(stage.nodes[3], stage.nodes[4])
        stage.wait(RoomSettings.newestCopyWaitMax * 2)
        stage.resume(0)
        #expect(stage.players[0].refusal == .unavailable)
        stage.restart(disks[1], disks[2])
        // Two restarted replicas wait this long for the third.
        stage.wait(5_000)
        stage.resume(0)
        #expect(stage.players[0].refusal == nil && stage.table != nil)
    }

    @Test func `a table that may have opened behind a cut is not denied when the lease is over`() {
        let (_, servers) = stage.found()
        stage.isolated = Set(servers.map(\.id))
        let third = stage.add(hasDisk: false)
        stage.agree(on: [third])
        stage.wait(ViewTiming().departure)
        store.endsLeases = true
        stage.agree(on: [third])
        stage.preferredOwner = third
        stage.players = [.init(session: SessionID(0))]
        stage.attach(0, .watch)
        #expect(stage.players[0].refusal == .unavailable)
        stage.wait(RoomSettings.newestCopyWaitMax)
        expectEnded()
    }

    // MARK: Old owners, copies and disks

    @Test func `an owner that has missed its removal stores nothing`() {
        let (disks, servers) = stage.found(servers: 1)
        play()
        let stored = store.disks[disks[0].id]!.contents.rooms
        stage.isolated = [servers[0].id]
        stage.agree(on: [])
        stage.play()
        #expect(!stage.isShown && store.disks[disks[0].id]!.contents.rooms == stored)
    }

    @Test func `a possibly stale copy does not bring an ended room back`() {
        let (_, servers) = stage.found(servers: 2)
        play()
        let (former, next) =
            stage.owner === servers[0] ? (servers[0], servers[1]) : (servers[1], servers[0])
        stage.isolated = [former.id]
        store.endsLeases = true
        stage.agree(on: [next])
        stage.preferredOwner = next
        stage.resumeAll()
        for player in 0..<4 { stage.input(player, .leave) }
        stage.kill(next)
        (stage.isolated, stage.preferredOwner) = ([], nil)
        stage.agree()
        #expect(stage.table == nil)
        stage.wait(RoomSettings.historyAwaitedMax)
        expectEnded()
    }

    @Test func `the successor stores an end that its owner could not`() {
        let (disks, _) = stage.found()
        play()
        for player in 0..<3 { stage.input(player, .leave) }
        for disk in disks { stage.kill(disk) }
        stage.wait(1_100)
        stage.input(3, .leave)
        stage.kill(stage.owner)
        store.endsLeases = true
        stage.restart(disks[0], disks[1], disks[2])
        expectEnded()
    }

    @Test func `a room that a drain has passed to a dying server stays stored`() {
        let (_, servers) = stage.found(servers: 1)
        let before = play()
        let (dead, owner) = (stage.add(hasDisk: false), stage.add(hasDisk: false))
        stage.kill(dead)
        stage.draining = [servers[0].instance]
        stage.agree(on: [dead])
        stage.agree(on: [owner])
        stage.restartAll()
        expect(before, isExact: true)
    }

    @Test(arguments: [false, true])
    func `a removed disk is never restored from`(hasEnded: Bool) {
        let (disks, servers) = stage.found(servers: 1)
        play()
        stage.kill(disks[0])
        stage.agree()
        stage.play(3)
        let before = stage.table!
        for player in 0..<4 where hasEnded { stage.input(player, .leave) }
        stage.kill(disks[1], disks[2])
        stage.restart(disks[0], servers[0])
        stage.wait(ViewTiming().departure)
        #expect(stage.table == nil && store.disks[disks[0].id]!.contents.rooms.count == 1)
        stage.restart(disks[1], disks[2])
        if hasEnded { expectEnded() } else { expect(before, isExact: true) }
    }
}
