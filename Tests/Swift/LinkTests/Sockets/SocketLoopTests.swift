import Core
import Link
import NIOCore
import Sockets
import Synchronization
import Testing

@Suite(.timeLimit(.minutes(2))) struct SocketLoopTests {
    @Test func `timers run in the order of their times, and cancelled ones never`() async throws {
        let loop = SocketLoop()
        let order = Mutex<[Int64]>([])
        let timers = try await loop.submit {
            let start = loop.now
            let timers = [30, 10, 20, 0].map { (delay: Int64) in
                loop.scheduleTask(deadline: start + .milliseconds(delay)) {
                    #expect(loop.now - start >= .milliseconds(delay))
                    order.withLock { $0.append(delay) }
                }
            }
            timers[2].cancel()
            return timers
        }.get()
        try await timers[0].futureResult.get()
        #expect(order.withLock { $0 } == [0, 10, 30])
        await #expect(throws: EventLoopError.cancelled) { try await timers[2].futureResult.get() }
        try await loop.shutdownGracefully()
    }

    @Test func `a server that is short of CPU gathers its timers`() async throws {
        let loop = SocketLoop()
        try await loop.submit {
            loop.pacer.players = TurnPacer.playersMin
            loop.pacer.cpuPermille = 825
        }.get()
        // After a pause, the next turn is due 5 ms later. A timer of 1 ms has to wait for it.
        var waits: [TimeAmount] = []
        for _ in 0..<20 {
            let wait = loop.flatScheduleTask(in: .milliseconds(1)) {
                let start = loop.now
                return loop.scheduleTask(in: .milliseconds(1)) { loop.now - start }.futureResult
            }
            waits.append(try await wait.futureResult.get())
        }
        #expect(waits.count { $0 > .milliseconds(3) } >= 3, "\(waits)")
        try await loop.shutdownGracefully()
    }

    @Test func `no task of another thread is missed`() async throws {
        let loop = SocketLoop()
        try await withThrowingDiscardingTaskGroup { group in
            for _ in 0..<4 {
                group.addTask {
                    for _ in 0..<500 { try await loop.submit { #expect(loop.inEventLoop) }.get() }
                }
            }
        }
        #expect(!loop.inEventLoop)
        try await loop.shutdownGracefully()
    }

    @Test func `tasks and timers that repeat at once do not starve the sockets`() async throws {
        try await withSocketPair { sender, receiver in
            let (loop, isDone) = (sender.loop, Flag())
            @Sendable func again() {
                if !isDone.value.load(ordering: .relaxed) { loop.execute(again) }
            }
            again()
            let timer = loop.scheduleRepeatedTask(initialDelay: .zero, delay: .zero) { _ in }
            try await sender.write([1])
            #expect(await receiver.receive(1).bytes == [1])
            isDone.value.store(true, ordering: .relaxed)
            timer.cancel()
        }
    }

    private final class Flag: Sendable {
        let value = Atomic(false)
    }

    @Test func `a shutdown closes the sockets and fails the timers`() async throws {
        try await withSocketPair { end, _ in
            let hasFailed = Flag()
            end.loop.scheduleTask(in: .hours(1)) {}.futureResult.whenFailure { error in
                hasFailed.value.store(error as? EventLoopError == .shutdown, ordering: .relaxed)
            }
            try await end.loop.shutdownGracefully()
            #expect(await end.receive().ending == "in order")
            let wasFailed = hasFailed.value.load(ordering: .relaxed)
            #expect(wasFailed)
        }
    }
}
