import Core
import Delivery
import Game
import Glibc
import JSON
import Link
import Platform
import PlayerProtocol
import TestSupport
import Testing

@testable import Rooms

@Suite struct ResultTests {
    @Test func `players see the last card only when a quorum has the result`() {
        let (stage, voters, _) = DiskStage.cluster()
        stage.startOrdered()
        stage.playToLastCard()
        stage.ledgers?.hanging = [voters[0].id, voters[1].id]
        stage.play()
        stage.wait(10_000)
        #expect(!stage.isShown && stage.results.isEmpty)
        stage.ledgers?.hanging = [voters[0].id]
        stage.wait(1_500)
        #expect(stage.isShown)
    }

    @Test func `no ledger gets a result that a restart could undo`() {
        let (stage, voters, servers) = DiskStage.cluster()
        stage.startOrdered()
        stage.playToLastCard()
        for voter in voters { voter.isHanging = true }
        stage.play()
        stage.wait(10_000)
        #expect(!stage.isShown && stage.results.isEmpty)
        stage.restart(voters[0], voters[1], voters[2], servers[0], servers[1])
        stage.resumeAll()
        stage.finishHand()
        stage.wait(100)
        #expect(stage.isShown && stage.results.count == 1)
    }

    @Test func `a new owner stores the result that the old one could not`() {
        let (stage, voters, _) = DiskStage.cluster()
        stage.startOrdered()
        stage.playToLastCard()
        stage.ledgers?.hanging = Set(voters.map(\.id))
        stage.play()
        stage.kill(stage.owner)
        stage.ledgers?.hanging = []
        stage.agree()
        stage.wait(1_000)
        #expect(stage.results.map { $0["reason"] } == ["completed"])
    }

    @Test func `a full disk holds the end of a match, and loses nothing`() {
        let stage = DiskStage.single()
        stage.startOrdered()
        stage.playToLastCard()
        let disk = stage.ledgers?.disks[stage.nodes[0].id]
        disk?.failure = StoreFailure("full")
        stage.play()
        stage.wait(20_000)
        #expect(!stage.isShown)
        #expect(stage.owner.server?.storageStatus.resultsWaitedFor ?? 0 > 19_000)
        disk?.failure = nil
        stage.wait(3_000)
        #expect(stage.isShown && stage.results.count == 1)
    }

    @Test func `a result outlives its sender and waits for the site`() {
        let (stage, voters, _) = DiskStage.cluster()
        stage.ledgers?.isSiteDown = true
        stage.startOrdered()
        stage.finishHand()
        #expect(stage.isShown)
        stage.kill(voters[0])
        stage.wait(60_000)
        stage.ledgers?.isSiteDown = false
        stage.wait(20_000)
        #expect(stage.results.count == 1)
        // The former sender learns of the delivery before it sends again.
        stage.restart(voters[0])
        stage.wait(60_000)
        #expect(stage.results.count == 1)
    }

    @Test func `a new keeper gets the results, and the former one stops linking`() {
        let stage = DiskStage(ledgers: StageLedgers())
        stage.ledgers?.isSiteDown = true
        let former = stage.add()
        stage.agree()
        stage.startOrdered()
        stage.finishHand()
        stage.voters = (0..<3).map { _ in stage.add(isServer: false) }
        stage.agree()
        stage.wait(30_000)
        #expect(former.dialled.isEmpty)
        stage.ledgers?.isSiteDown = false
        stage.wait(30_000)
        #expect(stage.results.count == 1)
    }

    @Test func `an ordered match whose room is lost gets that result`() {
        let (stage, voters, servers) = DiskStage.cluster()
        stage.startOrdered()
        stage.kill(voters[0], voters[1], voters[2], servers[0], servers[1])
        for voter in voters { (voter.header, voter.records) = (nil, [:]) }
        stage.restart(voters[0], voters[1], voters[2], servers[0], servers[1])
        stage.wait(RoomSettings.newestCopyWaitMax + 5_000)
        #expect(stage.results.map { [$0["id"], $0["reason"]] } == [["m1", "lost"]])
        #expect(stage.table == nil)
    }

    @Test func `a match is not lost while the only ledger with its result restarts`() {
        let stage = DiskStage(ledgers: StageLedgers())
        let (first, second) = (stage.add(isServer: false), stage.add(isServer: false))
        stage.add(hasDisk: false)
        stage.agree()
        stage.startOrdered()
        stage.stop(second)
        stage.ask(.cancel)
        stage.stop(first)
        stage.voters = [second]
        stage.restart(second)
        stage.wait(300_000)
        stage.restart(first)
        stage.wait(RoomSettings.newestCopyWaitMax)
        #expect(stage.results.map { $0["reason"] } == ["cancelled"])
    }

    @Test func `a room that returns from an old record shows no second result`() {
        let stage = DiskStage.single()
        let node = stage.nodes[0]
        stage.startOrdered()
        let old = (node.header, node.records)
        stage.ask(.cancel)
        stage.kill(node)
        (node.header, node.records) = old
        stage.restart(node)
        for player in 0..<4 { stage.signIn(player) }
        stage.playToLastCard()
        let seen = stage.players.map(\.version)
        stage.play()
        stage.wait(1_000)
        #expect(stage.players.map(\.version) == seen && stage.table == nil)
        #expect(stage.results.map { $0["reason"] } == ["cancelled"])
    }

    @Test func `each match of a table has a result of its own, whose seeds were committed to`()
        throws
    {
        let ledgers = StageLedgers()
        ledgers.events = [.matchEnded, .matchStarted, .playerReported]
        let stage = DiskStage.single(ledgers)
        var options = options(target: 1, turnSeconds: 0)
        options.hasStandIn = true
        for player in 0..<4 {
            stage.signIn(player, player == 0 ? .create(name: "P", options) : nil)
        }
        stage.input(0, .table(.report(Seat.all[1])))
        for _ in 0..<2 {
            let commitment = try #require(stage.table?.position.hand?.commitment)
            stage.finishHand()
            let hand = stage.results.last?["hands"]?.array?.first
            #expect(hand?["commitment"]?.string == Hex.encode(commitment.bytes))
            for player in 0..<4 { stage.input(player, .table(.again(isReady: true))) }
        }
        let types = ["started", "reported", "ended", "started", "ended", "started"]
        #expect(
            ledgers.received.map {
                $0.body["type"]?.string?.split(separator: ".").last.map(String.init)
            } == types)
        #expect(Set(ledgers.received.map(\.id)).count == types.count)
    }

    @Test func `without a webhook, only ordered matches are stored`() {
        let ledgers = StageLedgers()
        ledgers.hasWebhook = false
        let stage = DiskStage.single(ledgers)
        stage.seatFour()
        for _ in 0..<13 { stage.finishHand() }
        #expect(stage.table?.position.isOver == true)
        #expect(ledgers.disks.values.allSatisfy { $0.head == 0 })
    }

    /// `UPDATE=1` writes a missing file.
    @Test func `an unstored result in a record of release 0_3_0 keeps its fingerprint`() throws {
        let path = Checkout.root + "/Tests/Fixtures/Formats/0.3.0/site-room"
        let stage = DiskStage.single()
        stage.startOrdered()
        stage.playToLastCard()
        stage.ledgers?.hanging = [stage.nodes[0].id]
        stage.play()
        let room = try #require(stage.owner.server?.manager.rooms[stage.code]?.room)
        if getenv("UPDATE") != nil, access(path, F_OK) != 0 {
            try AtomicFile.write(room.record(at: stage.now), to: path)
        }
        let record = try File.read(path, bytesMax: 1 << 16)
        let read = try Room(record: record, revision: 1, settings: RoomSettings(), now: stage.now)
        #expect(read.record(at: stage.now).starts(with: record))
        let entries = try [room, read].map {
            MatchJSON.entry(for: try #require($0.state.site?.unstored.first?.event), in: $0.state)
        }
        #expect(!entries[0].contradicts(entries[1]))
        // That release kept no moves.
        var expected = try JSONValue.parse(entries[0].data)
        expected["record"] = JSONValue.null
        #expect(try JSONValue.parse(entries[1].data) == expected)
    }
}
