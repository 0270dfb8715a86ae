import Core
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
    @Test func `players see the last card only when two disks have the result`() {
        let (stage, voters, _) = DiskStage.cluster()
        stage.startOrdered()
        stage.playToLastCard()
        for voter in voters.prefix(2) { voter.isHanging = true }
        stage.play()
        stage.wait(10_000)
        #expect(!stage.isShown && stage.results.isEmpty)
        voters[0].isHanging = false
        // The primary avoids a disk for ten seconds after its failure.
        stage.wait(11_000)
        #expect(stage.isShown)
    }

    @Test func `the site gets no result that a restart could undo`() {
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

    @Test func `a full disk holds the end of a match, and loses nothing`() {
        let stage = DiskStage.single()
        stage.startOrdered()
        stage.playToLastCard()
        stage.nodes[0].isFailing = true
        stage.play()
        stage.wait(20_000)
        #expect(!stage.isShown)
        #expect(stage.owner.server?.storageStatus.resultsWaitedFor ?? 0 > 19_000)
        stage.nodes[0].isFailing = false
        stage.wait(3_000)
        #expect(stage.isShown && stage.results.count == 1)
    }

    @Test func `a result outlives its sender and waits for the site`() {
        let (stage, voters, _) = DiskStage.cluster()
        stage.store.isSiteDown = true
        stage.startOrdered()
        stage.finishHand()
        #expect(stage.isShown)
        stage.kill(voters[0])
        stage.agree()
        stage.wait(60_000)
        stage.store.isSiteDown = false
        stage.wait(20_000)
        #expect(stage.results.count == 1)
        // The former sender learns of the delivery before it sends again.
        stage.restart(voters[0])
        stage.wait(60_000)
        #expect(stage.results.count == 1)
    }

    @Test func `new disks get the results of a node that stops`() {
        let stage = DiskStage()
        stage.store.isSiteDown = true
        let former = stage.add()
        stage.agree()
        stage.startOrdered()
        stage.finishHand()
        stage.voters = (0..<3).map { _ in stage.add(isServer: false) }
        stage.add(hasDisk: false)
        stage.agree()
        stage.wait(30_000)
        stage.store.stop([former])
        #expect(!stage.store.listed.contains(former.id))
        stage.store.isSiteDown = false
        stage.wait(30_000)
        #expect(stage.results.count == 1)
    }

    @Test func `an ordered match whose room is lost gets that result`() {
        let (stage, voters, servers) = DiskStage.cluster()
        stage.startOrdered()
        stage.kill(voters[0], voters[1], voters[2], servers[0], servers[1])
        stage.store.replaceRooms(by: [:])
        stage.restart(voters[0], voters[1], voters[2], servers[0], servers[1])
        stage.wait(RoomSettings.newestCopyWaitMax + 5_000)
        #expect(stage.results.map { [$0["id"], $0["reason"]] } == [["m1", "lost"]])
        #expect(stage.table == nil)
    }

    @Test func `a match is not lost while the only disk with its result restarts`() {
        let stage = DiskStage()
        let (first, second) = (stage.add(isServer: false), stage.add(isServer: false))
        stage.add(hasDisk: false)
        stage.agree()
        stage.startOrdered()
        stage.store.stop([second])
        stage.ask(.cancel)
        stage.store.stop([first])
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
        let old = stage.storedRooms(of: node)
        stage.ask(.cancel)
        stage.kill(node)
        stage.store.replaceRooms(by: old)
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
        let stage = DiskStage.single { $0.events = [.matchEnded, .matchStarted, .playerReported] }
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
            stage.store.received.map {
                $0.body["type"]?.string?.split(separator: ".").last.map(String.init)
            } == types)
        #expect(Set(stage.store.received.map(\.id)).count == types.count)
    }

    @Test func `without a webhook, only ordered matches are stored`() {
        let stage = DiskStage.single { $0.hasWebhook = false }
        stage.seatFour()
        for _ in 0..<13 { stage.finishHand() }
        #expect(stage.table?.position.isOver == true)
        #expect(stage.store.disks.values.allSatisfy { $0.contents.entries.isEmpty })
    }

    /// `UPDATE=1` writes a missing file.
    @Test func `an unstored result in a record of release 0_3_0 keeps its fingerprint`() throws {
        let path = Checkout.root + "/Tests/Fixtures/Formats/0.3.0/site-room"
        let stage = DiskStage.single()
        stage.startOrdered()
        stage.playToLastCard()
        stage.nodes[0].isHanging = true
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
