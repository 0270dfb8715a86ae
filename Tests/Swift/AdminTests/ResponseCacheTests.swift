import Synchronization
import Testing

@testable import Admin

@Suite struct ResponseCacheTests {
    private final class Clock: Sendable {
        let time = Mutex(ContinuousClock.now)
    }

    private let clock = Clock()
    private let cache: ResponseCache
    /// Computations wait until `opener` finishes.
    private let gate: Task<Void, Never>
    private let opener: AsyncStream<Void>.Continuation

    init() {
        cache = ResponseCache { [clock] in clock.time.withLock { $0 } }
        let (stream, opener) = AsyncStream<Void>.makeStream()
        self.opener = opener
        gate = Task { for await _ in stream {} }
    }

    private func ask(_ target: String = "/v1/status", computing status: Int) -> AdminReply {
        cache.reply(for: target, lifetime: .seconds(10)) { [gate] in
            await gate.value
            return AdminResponse(status, text: "")
        }
    }

    private func status(of reply: AdminReply) async -> Int {
        opener.finish()
        switch reply {
        case .ready(let response): return response.status
        case .later(let response): return await response().status
        }
    }

    @Test func `a hundred requests share one computation`() async {
        for reply in (200..<300).map({ ask(computing: $0) }) {
            #expect(await status(of: reply) == 200)
        }
    }

    @Test(arguments: [(200, 10_000), (503, 1_000)])
    func `an answer is reused for ten seconds and an error for one`(first: Int, milliseconds: Int)
        async
    {
        _ = await status(of: ask(computing: first))
        clock.time.withLock { $0 += .milliseconds(milliseconds - 1) }
        #expect(await status(of: ask(computing: 404)) == first)
        clock.time.withLock { $0 += .milliseconds(1) }
        #expect(await status(of: ask(computing: 404)) == 404)
    }

    @Test func `a computation from before an action is not stored`() async {
        let before = ask(computing: 200)
        cache.removeAll()
        #expect(await status(of: before) == 200)
        #expect(await status(of: ask(computing: 404)) == 404)
    }

    @Test func `computations are limited, and stored responses make room`() async {
        let replies = (0..<ResponseCache.entriesMax).map {
            ask("/v1/rooms?limit=\($0)", computing: 200)
        }
        #expect(await status(of: ask(computing: 200)) == 503)
        for reply in replies { _ = await status(of: reply) }
        #expect(await status(of: ask(computing: 200)) == 200)
    }
}
