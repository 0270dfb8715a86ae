import Load
import Logging
import NIOCore
import Sockets
import Synchronization

/// Client-side TLS for the simulated players, for `wss://`.
enum LoadTLS {
    /// Allows more simultaneous handshakes than a server would, because this process starts all of
    /// them.
    private static let limits = {
        var limits = TLSLimits()
        limits.handshakesMax = 100_000
        limits.handshakeTimeMax = .seconds(30)
        return limits
    }()

    /// - Parameter insecure: whether to accept any certificate.
    static func secure(host: String, insecure: Bool) throws(Failure) -> Endpoint.Secure {
        let context = try failing(as: .failed) { try TLSContext.client(verifies: !insecure) }
        let loops = Loops()
        return { try TLSHandler(context, loop: loops.loop(of: $0), serverName: host) }
    }

    /// The TLS state that the connections of one event loop share.
    private final class Loops: Sendable {
        private let loops = Mutex<[ObjectIdentifier: NIOLoopBound<TLSLoop>]>([:])

        func loop(of eventLoop: any EventLoop) -> TLSLoop {
            loops.withLock { loops in
                let id = ObjectIdentifier(eventLoop)
                if let loop = loops[id] { return loop }
                // The report counts and shows failures, so they are not logged.
                let silent = Logger(label: "load") { _ in SwiftLogNoOpLogHandler() }
                let loop = NIOLoopBound(
                    TLSLoop(eventLoop: eventLoop, limits: LoadTLS.limits, logger: silent),
                    eventLoop: eventLoop)
                // A client's handshake costs more than a server's, and should not set the pace.
                loop.value.budget.window = .microseconds(2_500)
                loops[id] = loop
                return loop
            }.value
        }
    }
}
