import StoreReplication
import Testing

@Suite struct RequestWindowTests {
    private var window = RequestWindow()

    /// Rounds at a site whose workers need 100 ms for a request.
    private mutating func run(workers: Int, isFull: Bool = true) {
        for _ in 0..<20 {
            if isFull { window.noteFull() }
            let size = window.size
            let time = Duration.milliseconds(100 * max(size, workers) / workers)
            for _ in 0..<size { window.noteAnswer(after: time) }
        }
    }

    @Test(arguments: [(1_000, 128...128), (40, 40...60), (4, 16...24)])
    mutating func `the window grows while the site keeps up`(workers: Int, sizes: ClosedRange<Int>)
    {
        run(workers: workers)
        #expect(sizes.contains(window.size), "\(window.size)")
    }

    @Test mutating func `it shrinks when the site slows down, fails, or gets few events`() {
        run(workers: 1_000)
        window.noteFailure()
        #expect(window.size == 64)
        run(workers: 4)
        #expect(window.size <= 24)
        run(workers: 1_000)
        run(workers: 1_000, isFull: false)
        #expect(window.size == 16)
    }
}
