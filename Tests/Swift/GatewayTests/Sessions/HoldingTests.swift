import Core
import Game
import Gossip
import PlayerProtocol
import RoomMessages
import Testing

@testable import Gateway

/// Tests that the gateway keeps a player's socket open while servers fail and return.
@Suite struct HoldingTests {
    private static let waiting = ServerMessage.waiting(
        reason: "the server of this room is out of reach")
    private static let roomWaiting = ServerMessage.waiting(
        reason: "this room waits for a second server to keep a copy of it")
    private static let running = ServerMessage.running()
    private let bots = #"{"type":"bots","id":2}"#

    @Test func `after a lost link a session resends its inputs and receives each event once`() {
        var bench = TableBench()
        bench.join()
        #expect(bench.player(bots) == [bench.input(anna, 1, .bots, id: 2)])
        _ = bench.player(#"{"type":"trump","id":3,"suit":"H"}"#)
        #expect(
            bench.server(anna, bench.output(6), .acknowledged(bench.id, index: 1, message: [2]))
                == [.send([6]), .send([2])])
        #expect(bench.down(anna) == [])
        #expect(bench.player(#"{"type":"leave","id":4}"#) == [])
        #expect(
            bench.up(anna) == [
                bench.rejoin(anna, after: 6), bench.input(anna, 2, .trump(.hearts), id: 3),
                bench.input(anna, 3, .leave, id: 4),
            ])
        // Output that arrives before the answer is ignored, since the server repeats it after the
        // answer.
        #expect(bench.server(anna, bench.output(8)) == [])
        #expect(
            bench.server(
                anna, .attached(bench.id, bench.attached(6), message: nil), bench.output(6),
                bench.output(7), bench.output(7), bench.output(9), bench.output(nil),
                .acknowledged(bench.id, index: 1, message: [2]),
                .acknowledged(bench.id, index: 2, message: [3]),
                .acknowledged(bench.id, index: 2, message: [3]))
                == [.send([7]), .send([9]), .send([0]), .send([3])])
    }

    @Test func `a session in a room accepts frames only from the room's server`() {
        var bench = TableBench()
        bench.join()
        _ = bench.player(bots)
        #expect(
            bench.server(
                berta, bench.output(6), bench.output(nil), .paused([bench.id], true),
                .acknowledged(bench.id, index: 1, message: [2]), .moved(bench.id), .lost(bench.id),
                .refused(bench.id, .roomFull), .close(bench.id, .takenOver)) == [])
        // The right server has not sent any of this yet.
        #expect(
            bench.server(
                anna, bench.output(6), .acknowledged(bench.id, index: 1, message: [3]))
                == [.send([6]), .send([3])])
        #expect(bench.player(#"{"type":"leave"}"#) == [bench.input(anna, 2, .leave)])
    }

    @Test func `a session follows a view to the new owner and ignores the former one`() {
        var bench = TableBench()
        bench.join()
        _ = bench.player(bots)
        #expect(
            bench.install(view(2, [berta]))
                == [bench.rejoin(berta, after: 5), bench.input(berta, 1, .bots, id: 2)])
        #expect(
            bench.server(
                anna, bench.output(6), .acknowledged(bench.id, index: 1, message: [2]),
                .close(bench.id, .takenOver), .moved(bench.id)) == [])
        #expect(bench.player(#"{"type":"leave"}"#) == [bench.input(berta, 2, .leave)])
        #expect(bench.server(berta, .attached(bench.id, bench.attached(5), message: nil)) == [])
        #expect(bench.server(berta, bench.output(6)) == [.send([6])])
        // An older view changes nothing, nor does a newer one with the same owner.
        #expect(bench.install(view(1, [anna])) == [])
        #expect(bench.install(view(3, [berta])) == [])
    }

    @Test func `frames that were queued for a lost link are not sent on the next one`() {
        var bench = TableBench()
        bench.join()
        let events = bench.events { bench in
            let text = Array(#"{"type":"bots"}"#.utf8)
            bench.table.received(
                text.span.bytes, from: bench.id, now: bench.now, wallClock: 0,
                using: &bench.generator)
            // A second link comes up, though the end of the first was not reported. Frames on the
            // first link may be lost.
            bench.table.linkUp(anna, now: bench.now)
        }
        #expect(events == [bench.rejoin(anna, after: 5), bench.input(anna, 1, .bots)])
    }

    @Test func `a rejected session retries with backoff, and at once under a newer view`() {
        var bench = TableBench()
        bench.join()
        #expect(bench.server(anna, .moved(bench.id)) == [])
        for pause in [50, 100, 200, 400, 500, 500] {
            #expect(bench.after(.milliseconds(pause - 1)).filter { $0.isFrame } == [])
            #expect(
                bench.after(.milliseconds(1)).filter { $0.isFrame }
                    == [bench.rejoin(anna, after: 5)])
            _ = bench.server(anna, .moved(bench.id))
        }
        #expect(bench.install(view(2, [anna, berta])) == [bench.rejoin(anna, after: 5)])
        _ = bench.server(anna, .moved(bench.id))
        #expect(bench.install(view(3, [berta])) == [bench.rejoin(berta, after: 5)])
    }

    @Test func `a lost room is requested until the hold is over, and then reported as lost`() {
        var bench = TableBench()
        bench.join()
        _ = bench.install(view(2, [berta]))
        var asked = 0
        for _ in 0..<59 {
            _ = bench.server(berta, .lost(bench.id))
            asked += bench.after(.milliseconds(500)).count { $0.isFrame }
        }
        #expect(asked == 59)
        _ = bench.server(berta, .lost(bench.id))
        let notice = ServerMessage.notice(
            "both servers that held this room failed at once: it is lost, unless one of them comes back",
            code: "room_lost")
        #expect(
            bench.after(.milliseconds(500)) == [
                .send(notice), .player(.count(.lossNotices)), .player(.count(.heldTooLong)),
                .player(.close(.tryLater)),
            ])
    }

    @Test(arguments: [
        RoomFrame.lost(SessionID(0)), .refused(SessionID(0), .badToken),
        .refused(SessionID(0), .noSuchRoom),
    ])
    func `a leave whose answer was lost succeeds, whatever became of the room`(answer: RoomFrame) {
        var bench = TableBench()
        bench.join()
        _ = bench.player(#"{"type":"leave","id":4}"#)
        _ = bench.down(anna)
        _ = bench.up(anna)
        #expect(
            bench.server(anna, answer)
                == [
                    .to(anna, .detach(bench.id, bench.room)),
                    .send(ServerMessage.ok(re: 4, version: 5)), .player(.close(.left)),
                ])
    }

    @Test(arguments: [
        (RoomFrame.refused(SessionID(0), .badToken), CloseCode.takenOver),
        (.close(SessionID(0), .left), .left),
    ])
    func `the answer to a rejoin may close the session`(
        answer: RoomFrame, code: CloseCode
    ) {
        var bench = TableBench()
        bench.join()
        _ = bench.install(view(2, [berta]))
        #expect(
            bench.server(berta, answer)
                == [.to(berta, .detach(bench.id, bench.room)), .player(.close(code))])
    }

    @Test func `a player gets one notice of a pause after a second, whatever its causes`() {
        var bench = TableBench()
        bench.join()
        _ = bench.down(anna)
        #expect(bench.after(.milliseconds(999)) == [])
        #expect(bench.after(.milliseconds(1)) == [.send(Self.waiting)])
        #expect(bench.after(.seconds(5)) == [])
        _ = bench.up(anna)
        let attached = RoomFrame.attached(bench.id, bench.attached(5), message: nil)
        #expect(bench.server(anna, attached, bench.output(6)) == [.send(Self.running), .send([6])])
        #expect(
            bench.server(anna, .paused([bench.id], true), .paused([bench.id], true))
                == [.send(Self.roomWaiting)])
        _ = bench.down(anna)
        #expect(bench.after(.seconds(2)) == [])
        _ = bench.up(anna)
        #expect(bench.server(anna, attached) == [.send(Self.running)])
        #expect(bench.server(anna, .paused([bench.id], false)) == [])
        // A short pause is not announced.
        _ = bench.down(anna)
        _ = bench.after(.milliseconds(900))
        _ = bench.up(anna)
        #expect(bench.server(anna, attached) == [])
    }

    @Test func `pings are answered until the hold is over`() {
        var bench = TableBench()
        bench.join()
        _ = bench.down(anna)
        _ = bench.after(.milliseconds(29_999))
        #expect(
            bench.player(#"{"type":"ping","id":9}"#)
                == [.send(ServerMessage.pong(re: 9, time: 1_234))])
        #expect(
            bench.after(.milliseconds(1))
                == [.player(.count(.heldTooLong)), .player(.close(.tryLater))])
        #expect(bench.up(anna) == [])
    }

    @Test func `a player who has left does not rejoin`() {
        var bench = TableBench()
        bench.join()
        _ = bench.player(#"{"type":"leave","id":2}"#)
        _ = bench.server(anna, .acknowledged(bench.id, index: 1, message: [2]))
        #expect(bench.down(anna) == [.player(.close(.left))])
    }

    @Test func `reading pauses at sixty-four pending inputs, and none is refused`() {
        var bench = TableBench()
        bench.join()
        _ = bench.down(anna)
        var notices: [TableBench.Event] = []
        for index in 1...66 {
            bench.now = bench.now.advanced(by: .milliseconds(50))
            let events = bench.player(#"{"type":"bots","id":\#(index + 1)}"#)
            if index == 64 { #expect(events == [.player(.pauseReading)]) }
            notices += events
        }
        #expect(notices == [.player(.pauseReading)])
        #expect(bench.up(anna).count == 1 + 66)
        _ = bench.server(anna, .attached(bench.id, bench.attached(5), message: nil))
        for index in 1...66 {
            let events = bench.server(
                anna, .acknowledged(bench.id, index: UInt64(index), message: nil))
            #expect(events == (index == 34 ? [.player(.resumeReading)] : []))
        }
    }

    @Test func `reading also pauses at 32 KiB of chat, even before the room answers`() {
        var bench = TableBench()
        _ = bench.player(#"{"type":"watch","id":1,"room":"\#(bench.room)"}"#)
        let text = String(repeating: "🂡", count: 200)
        for count in 1...38 {
            bench.now = bench.now.advanced(by: .milliseconds(50))
            let events = bench.player(#"{"type":"say","text":"\#(text)"}"#)
            #expect(events == (count == 38 ? [.player(.pauseReading)] : []))
        }
        let events = bench.server(anna, .refused(bench.id, .noSuchRoom))
        #expect(events.first == .player(.resumeReading))
        #expect(events.dropFirst(2).allSatisfy { $0 == .error(nil, .notJoined) })
        #expect(events.count == 2 + 38)
    }

    @Test func `a closed session is detached from its room if a server has it`() {
        var bench = TableBench()
        bench.join()
        var held = bench
        #expect(
            bench.events { $0.table.closed($0.id) }
                == [.to(anna, .detach(bench.id, bench.room))])
        _ = held.down(anna)
        #expect(held.events { $0.table.closed($0.id) } == [])
        #expect(held.table.count == 0)
        #expect(held.up(anna) == [])
    }
}

extension TableBench.Event {
    var isFrame: Bool {
        if case .to = self { true } else { false }
    }
}
