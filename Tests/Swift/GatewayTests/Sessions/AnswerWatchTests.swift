import Core
import PlayerProtocol
import RoomMessages
import Testing

@testable import Gateway

/// Tests of what counts for the availability, with the effects of a real session.
@Suite struct AnswerWatchTests {
    private let counters: GatewayCounters
    private var watch: AnswerWatch
    private var bench = TableBench()

    init() {
        counters = GatewayCounters()
        watch = AnswerWatch(counters: counters)
    }

    /// In time, missed, and server errors.
    private var counts: [Int] {
        [counters[.answeredInTime], counters[.answersMissed], counters[.serverErrors]]
    }

    private mutating func measure() {
        for case .session(_, let effect) in bench.table.effects {
            switch effect {
            case .measure(let step): watch.record(step, now: bench.now)
            case .countAnswer(let refusal): watch.answered(refusal, now: bench.now)
            case .close(let code): watch.closed(code, now: bench.now)
            default: break
            }
        }
        bench.table.clearEffects()
    }

    private mutating func send(_ text: String) {
        let bytes = Array(text.utf8)
        bench.table.received(
            bytes.span.bytes, from: bench.id, now: bench.now, wallClock: 0, using: &bench.generator)
        measure()
    }

    private mutating func receive(_ frame: RoomFrame, from node: NodeID = anna) {
        bench.table.receive([frame], from: node, now: bench.now, using: &bench.generator)
        measure()
    }

    private mutating func wait(_ time: Duration) {
        bench.now = bench.now.advanced(by: time)
        bench.table.tick(bench.id, now: bench.now)
        measure()
        if watch.deadline <= bench.now { watch.tick(now: bench.now) }
    }

    private mutating func askForSeat() {
        send(#"{"type":"join","id":1,"room":"\#(bench.room)","name":"Ana"}"#)
    }

    private mutating func move() { send(#"{"type":"play","card":"AS"}"#) }

    @Test mutating func `seats and moves count once, and chat does not`() {
        askForSeat()
        receive(.attached(bench.id, bench.attached(5), message: [1]))
        send(#"{"type":"say","text":"salam"}"#)
        move()
        receive(.acknowledged(bench.id, index: 1, message: nil))
        #expect(counts == [1, 0, 0])
        wait(.milliseconds(999))
        receive(.acknowledged(bench.id, index: 2, message: nil))
        wait(.seconds(5))
        #expect(counts == [2, 0, 0])
    }

    @Test mutating func `a move is missed after a second, whether its answer comes or not`() {
        bench.join()
        move()
        wait(.seconds(1))
        #expect(counts == [0, 1, 0])
        receive(.acknowledged(bench.id, index: 1, message: nil))
        move()
        // The answer comes before the coarse timer.
        bench.now = bench.now.advanced(by: .milliseconds(1_001))
        receive(.acknowledged(bench.id, index: 2, message: nil))
        #expect(counts == [0, 2, 0])
    }

    @Test mutating func `a server error is missed, and the player's own mistake is not`() {
        for code in [ErrorCode.noSuchRoom, .roomFull, .overloaded, .unavailable] {
            askForSeat()
            receive(.refused(bench.id, code))
        }
        #expect(counts == [2, 2, 2])
        askForSeat()
        wait(.seconds(1))
        wait(TableBench.hold)
        #expect(counts == [2, 3, 3])
    }

    @Test mutating func `a place in the queue is an answer`() {
        send(#"{"type":"quick","id":1,"name":"Ana"}"#)
        for node in [anna, berta] { receive(.queued(bench.id, id: 1, position: 3), from: node) }
        wait(.seconds(5))
        #expect(counts == [1, 0, 0])
    }

    @Test mutating func `a room that stays out of reach is a server error`() {
        bench.join()
        _ = bench.down(anna)
        wait(TableBench.hold - .milliseconds(1))
        move()
        wait(.milliseconds(1))
        #expect(counts == [0, 1, 1])
    }

    @Test mutating func `a client cannot cause a miss`() {
        move()
        send(#"{"type":"resume","token":"made-up","version":0}"#)
        watch.answered(.unavailable, now: bench.now)
        bench.join()
        move()
        watch.closed(nil, now: bench.now.advanced(by: .milliseconds(500)))
        wait(.seconds(5))
        #expect(counts == [0, 0, 0])
    }
}
