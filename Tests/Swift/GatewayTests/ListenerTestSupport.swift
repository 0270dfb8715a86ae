import Core
import Gateway
import Gossip
import Link
import Logging
import NIOCore
import Sockets
import Synchronization

/// Other imported targets declare a type `GatewayLimits` too.

/// A session that acts on the text of its messages, so that tests can see when it is called.
final class ScriptedSession: WebSocketSession {
    private var connection: WebSocketConnection?

    static func acceptance(_ limits: GatewayLimits) -> FrameParser.Acceptance {
        FrameParser.Acceptance(messageBytesMax: limits.gameMessageBytesMax, binary: false)
    }

    static var whenReaderIsSlow: SlowReaderPolicy { .close }

    func opened(_ connection: WebSocketConnection, now: Instant) {
        self.connection = connection
        connection.send(text: "hello".utf8Span.span.bytes)
    }

    func received(text: RawSpan, now: Instant) {
        let command = String(decoding: text.array, as: UTF8.self)
        switch command {
        case "bye": connection?.close(.normal, reason: "bye")
        case "wake": connection?.wake(at: now)
        case "flood": flood()
        default: connection?.send(text: text)
        }
    }

    func received(binary: RawSpan, now: Instant) {}

    func tick(now: Instant) {
        connection?.send(text: "awake".utf8Span.span.bytes)
    }

    func closed(_ ending: WebSocketMachine.Ending, now: Instant) {
        connection = nil
    }

    /// Sends more than the client's receive window and the gateway's limit for waiting bytes allow,
    /// but less than a socket's buffer can grow to.
    private func flood() {
        let event = [UInt8](repeating: 0x2E, count: 1000)
        guard let connection else { return }
        for _ in 0..<500 { connection.send(text: event.span.bytes) }
    }
}

final class ScriptedSource: SessionSource {
    func session(for address: SocketAddress?, now: Instant) -> ScriptedSession {
        ScriptedSession()
    }
}

extension GatewayLimits {
    /// Limits for a machine that is busy with other tests: no timeout expires, and ticks are
    /// frequent.
    static var patient: GatewayLimits {
        var limits = GatewayLimits()
        limits.requestHeadTimeMax = .seconds(600)
        limits.closeTimeMax = .seconds(600)
        limits.tickInterval = .milliseconds(5)
        return limits
    }
}

/// For listeners that fail to start.
let idleLoops = SocketLoopGroup(count: 2)

/// Runs a listener with the echo service on a free port while `body` runs.
func withListener(
    host: String = "127.0.0.1", loops: Int = 1, limits: GatewayLimits = .patient,
    routes: Routes = Routes(echo: true), log: LogRecorder = LogRecorder(),
    _ body: (PlayerListener) async throws -> Void
) async throws {
    let group = SocketLoopGroup(count: loops)
    do {
        let listener = try await PlayerListener.start(
            host: host, port: 0, group: group, limits: limits, routes: routes,
            log: log.logger
        ) { _ in ScriptedSource() }
        try await body(listener)
    } catch {
        try await group.shutdownGracefully()
        throw error
    }
    try await group.shutdownGracefully()
}

/// Records each logged event, with its fields in alphabetical order.
final class LogRecorder: Sendable {
    private let lines = Mutex<[String]>([])

    var all: [String] { lines.withLock { $0 } }
    var logger: Logger { Logger(label: "test") { _ in Handler(log: self) } }

    private struct Handler: LogHandler {
        let log: LogRecorder
        var metadata: Logger.Metadata = [:]
        var logLevel = Logger.Level.info

        subscript(metadataKey key: String) -> Logger.Metadata.Value? {
            get { metadata[key] }
            set { metadata[key] = newValue }
        }

        func log(event: LogEvent) {
            let fields = (event.metadata ?? [:]).map { " \($0.key)=\($0.value)" }.sorted()
            log.lines.withLock { $0.append("\(event.message)\(fields.joined())") }
        }
    }
}
