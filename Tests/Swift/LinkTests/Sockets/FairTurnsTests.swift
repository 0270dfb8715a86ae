import Core
import Glibc
import NIOCore
import Platform
import Testing

@testable import Link
@testable import Sockets

/// Busy sockets and another one on the same loop. The tests count reads instead of measuring time.
@Suite(.timeLimit(.minutes(2))) struct FairTurnsTests {
    /// A socket that is always ready, and takes a fixed time for each read.
    private final class Client: StreamReader {
        let socket: StreamSocket
        var onRead: () -> Void = {}
        /// A loop that went on would take the CPU from the tests behind which its own test waits.
        var isDone: () -> Bool = { false }
        /// Takes the time of a read.
        var spend: (_ nanoseconds: Int64) -> Void = { nanoseconds in
            let end = SystemClock.nanoseconds(of: CLOCK_THREAD_CPUTIME_ID) + nanoseconds
            while SystemClock.nanoseconds(of: CLOCK_THREAD_CPUTIME_ID) < end {}
        }
        private let peer: CInt
        private let nanoseconds: Int64

        init(on loop: SocketLoop, microseconds: Int64) throws {
            var ends: [CInt] = [0, 0]
            let type = SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue
            try #require(socketpair(AF_UNIX, CInt(type), 0, &ends) == 0)
            (socket, peer) = (try StreamSocket(ends[0], on: loop), ends[1])
            nanoseconds = microseconds * 1_000
            socket.reader = self
            send(peer, "x", 1, CInt(MSG_NOSIGNAL))
        }

        func received(_ bytes: UnsafeRawBufferPointer) {
            guard !isDone() else { return }
            spend(nanoseconds)
            send(peer, "x", 1, CInt(MSG_NOSIGNAL))
            onRead()
        }

        func unsentBytesFell() {}

        func closed(_ error: (any Error)?) { close(peer) }
    }

    /// Returns the numbers of the busy sockets in the order of their reads, with `nil` for each read
    /// of the other socket. It ends when each busy one was read four times.
    ///
    /// The poller's clocks are simulated, because the real CPU time of a read varies on a busy machine.
    /// Other processes take the core for 50 ms in every seventh read, which no socket may be charged for.
    private func reads(
        busyCount: Int = 30, other: @escaping @Sendable (SocketLoop) throws -> Client
    ) async throws
        -> [Int?]
    {
        let loop = SocketLoop()
        defer { loop.shutdownGracefully { _ in } }
        return try await loop.submit {
            let done = loop.makePromise(of: [Int?].self)
            var order: [Int?] = []
            var counts = [Int](repeating: 0, count: busyCount)
            var isDone = false
            var (cpuTime, waited): (Int64, Int64) = (0, 0)
            loop.poller.readClock = { $0 == CLOCK_THREAD_CPUTIME_ID ? cpuTime : cpuTime + waited }
            let spend = { (nanoseconds: Int64) in
                cpuTime += nanoseconds
                if order.count % 7 == 6 { waited += 50_000_000 }
            }
            let first = try other(loop)
            first.spend = spend
            (first.onRead, first.isDone) = ({ order.append(nil) }, { isDone })
            for number in 0..<busyCount {
                let client = try Client(on: loop, microseconds: 1_000)
                (client.isDone, client.spend) = ({ isDone }, spend)
                client.onRead = {
                    order.append(number)
                    counts[number] += 1
                    isDone = counts.allSatisfy { $0 >= 4 }
                    if isDone { done.succeed(order) }
                }
            }
            return done.futureResult
        }.get().get()
    }

    @Test func `a modest socket waits for one turn, not for all busy sockets`() async throws {
        let order = try await reads { try Client(on: $0, microseconds: 0) }
        // The loop needs one read of each socket to find the busy ones.
        let waits = order.split(separator: nil).map(\.count).sorted()
        #expect(waits[waits.count / 2] <= 2, "\(waits)")
        #expect(order.count { $0 != nil } <= 7 * 30, "busy sockets get equal shares")
    }

    @Test func `a link is read in every turn, however much time it takes`() async throws {
        let order = try await reads { loop in
            let link = try Client(on: loop, microseconds: 1_500)
            loop.poller.serveInEveryTurn(link.socket.descriptor)
            return link
        }
        #expect(order.split(separator: nil).allSatisfy { $0.count <= 2 })
    }

    @Test func `a link is read in every turn when more sockets are ready than epoll reports`()
        async throws
    {
        let order = try await reads(busyCount: 300) { loop in
            let link = try Client(on: loop, microseconds: 0)
            loop.poller.serveInEveryTurn(link.socket.descriptor)
            return link
        }
        #expect(order.split(separator: nil).allSatisfy { $0.count <= 2 })
    }

    @Test func `an entrance gathers its clients' messages, and serves its links meanwhile`()
        async throws
    {
        let loop = SocketLoop()
        defer { loop.shutdownGracefully { _ in } }
        let clientReads = try await loop.submit {
            loop.pacer.players = TurnPacer.playersMin
            loop.pacer.interval = .seconds(3_600)
            let done = loop.makePromise(of: Int.self)
            let (client, link) = (
                try Client(on: loop, microseconds: 0), try Client(on: loop, microseconds: 0)
            )
            loop.poller.serveInEveryTurn(link.socket.descriptor)
            var reads = (client: 0, link: 0)
            client.onRead = { reads.client += 1 }
            link.onRead = {
                reads.link += 1
                if reads.link == 100 { done.succeed(reads.client) }
            }
            return done.futureResult
        }.get().get()
        #expect(clientReads <= 3)
    }

    @Test func `the backlog of a link counts as delay, although the turns are short`() async throws
    {
        let loop = SocketLoop()
        defer { loop.shutdownGracefully { _ in } }
        let delay = try await loop.submit {
            let done = loop.makePromise(of: Duration.self)
            let link = try Client(on: loop, microseconds: 100)
            link.socket.readBytesMax = 1
            loop.poller.serveInEveryTurn(link.socket.descriptor)
            var reads = 0
            link.onRead = {
                reads += 1
                if reads == 10_000 { done.succeed(loop.delay) }
            }
            return done.futureResult
        }.get().get()
        #expect(delay > OverloadLimit().delayMax * 3)
    }

    @Test func `the backlog of a client does not count`() async throws {
        let loop = SocketLoop()
        defer { loop.shutdownGracefully { _ in } }
        let counts = try await loop.submit {
            let done = loop.makePromise(of: Bool.self)
            let client = try Client(on: loop, microseconds: 0)
            client.socket.readBytesMax = 1
            client.onRead = { done.succeed(loop.probe.hasBacklog) }
            return done.futureResult
        }.get().get()
        #expect(!counts)
    }

    @Test func `a lasting delay counts and fades, and a single stall hardly counts`() {
        var estimate = DelayEstimate()
        estimate.record(nanoseconds: 3_000_000_000)
        #expect(.nanoseconds(estimate.nanoseconds) < OverloadLimit().delayMax)
        for _ in 0..<50 { estimate.record(nanoseconds: 20_000_000) }
        for _ in 0..<50 { estimate.record(nanoseconds: 0) }
        #expect(.nanoseconds(estimate.nanoseconds) > OverloadLimit().delayMax)
        for _ in 0..<400 { estimate.record(nanoseconds: 0) }
        #expect(estimate.isNegligible)
    }

    @Test(arguments: [(4, 3), (6, 11), (50, 20)])
    func `handshakes get less of a delayed loop`(delay: Int, window: Int) {
        var budget = HandshakeBudget()
        budget.yield(to: .milliseconds(delay))
        _ = budget.mayWork(now: .origin)
        budget.spend(budget.workMax)
        let opens = (1...99).first { budget.mayWork(now: .origin.advanced(by: .milliseconds($0))) }
        #expect(opens == window)
    }

    @Test func `new sockets do not precede an old one forever`() {
        var shares = FairShare()
        let old = shares.charge(shares.par, nanoseconds: 50_000, sockets: 100)
        for _ in 0..<5 { _ = shares.charge(shares.par, nanoseconds: 1_000_000, sockets: 100) }
        #expect(old < shares.par)
    }

    @Test func `the cost of connecting does not put a socket behind the others`() {
        var shares = FairShare()
        let tags = [20_000, 400_000, 5_000_000].map {
            shares.charge(0, nanoseconds: $0, sockets: 1_000)
        }
        #expect(tags.map(shares.rank) == [0, 0, 4])
    }

    @Test func `a socket that was idle for long cannot take the loop for long`() {
        var shares = FairShare()
        shares.begin(lowest: 60_000_000_000)
        #expect(shares.charge(0, nanoseconds: FairShare.savingsMax, sockets: 100) == 60_000_000_000)
    }
}
