import Glibc
import NIOPosix

/// The thread for the blocking calls of handovers, which a process makes one at a time.
enum HandoverThread {
    private static let pool = {
        let pool = NIOThreadPool(numberOfThreads: 1)
        pool.start()
        return pool
    }()

    /// Short against a player's move, and long enough to cost no measurable CPU time.
    private static let pauseMilliseconds: CInt = 10

    static func run<Value: Sendable>(_ body: @escaping @Sendable () throws -> Value) async throws
        -> Value
    {
        try await pool.runIfActive(body)
    }

    /// Waits between two checks of a condition that spans several event loops.
    static func pause() async {
        _ = try? await run { poll(nil, 0, pauseMilliseconds) }
    }
}
