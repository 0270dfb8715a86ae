import Core
import Testing

@Suite struct PacingTests {
    @Test(arguments: [(-1, 1), (0, 1), (1, 2), (5, 32), (6, 60), (1_000, 60), (Int.max, 60)])
    func `a wait doubles up to its limit`(repeats: Int, seconds: Int) {
        let backoff = Backoff(from: .seconds(1), upTo: .seconds(60))
        #expect(backoff.wait(after: repeats) == .seconds(seconds))
    }

    @Test func `a bucket allows a burst, and then one use for each cost`() {
        var bucket = LeakyBucket()
        func uses(atSecond second: Int) -> Int {
            (0..<100).count { _ in
                bucket.take(.seconds(1), debtMax: .seconds(5), at: .origin + .seconds(second))
            }
        }
        // A long pause saves no more than one burst.
        #expect([10, 10, 11, 13, 1_000].map(uses) == [5, 0, 1, 2, 5])
    }
}
