import Core
import Glibc
import Gossip
import Keys
import Link
import Logging
import NIOCore
import NIOPosix
import Sockets
import Synchronization
import Testing

/// A link hub on its own event loop, for tests that run outside of that loop. Its events become
/// lines of text.
final class Node: Sendable {
    let name: String
    let group: SocketLoopGroup
    let hub: NIOLoopBound<LinkHub>
    let address: Address
    private let stream: AsyncStream<String>
    private let lines: AsyncStream<String>.Continuation

    var id: NodeID { NodeID(name: name) }

    private init(
        _ name: String, _ group: SocketLoopGroup, _ hub: NIOLoopBound<LinkHub>,
        _ address: Address, _ stream: AsyncStream<String>, _ lines: AsyncStream<String>.Continuation
    ) {
        self.name = name
        self.group = group
        self.hub = hub
        self.address = address
        self.stream = stream
        self.lines = lines
    }

    struct Settings: Sendable {
        var instance: UInt64 = 1
        var cluster = "c"
        var keyring = Keyring(primary: key(1))
        var protocols = ProtocolRange.ours
        var loop: UInt16 = 0
        var limits = LinkLimits()
        /// Timing without timeouts, since the machine may be busy with other tests.
        var timing = LinkTiming.patient
        var port: UInt16 = 0
    }

    static func start(_ name: String, _ settings: Settings = Settings()) async throws -> Node {
        let group = SocketLoopGroup(count: 1)
        let eventLoop = group.loops[0]
        let (stream, lines) = AsyncStream<String>.makeStream()
        let (hub, address) = try await eventLoop.submit {
            let hub = try LinkHub(
                eventLoop: eventLoop,
                identity: LinkIdentity(
                    name: name, cluster: settings.cluster, instance: settings.instance,
                    loop: settings.loop, protocols: settings.protocols),
                keyring: settings.keyring, timing: settings.timing, limits: settings.limits,
                logger: Logger(label: "test") { _ in LineLog(lines: lines) })
            hub.view = 7
            hub.onEvent = { receive($0, lines) }
            hub.onFrame = { [unowned hub] type, payload, id, _ in
                // Frames of type 17 are answered on the link that they came on.
                if type.rawValue == 17 { hub.send(.init(rawValue: 16), payload, on: id) }
                let text = payload.withUnsafeBytes {
                    $0.count > 40 ? "\($0.count) bytes" : String(decoding: $0, as: UTF8.self)
                }
                lines.yield("\(type.rawValue) \(text)")
            }
            return (
                NIOLoopBound(hub, eventLoop: eventLoop),
                hub.listen(on: Address(ipv4: 0x7F00_0001, port: settings.port))
            )
        }.get()
        return Node(name, group, hub, try await address.get(), stream, lines)
    }

    private static func receive(
        _ event: LinkEvent, _ lines: AsyncStream<String>.Continuation
    ) {
        switch event {
        case .up(let link):
            lines.yield("up \(link.peer.name) \(link.direction.rawValue) view \(link.peer.view)")
        case .incompatible, .broken: break
        case .down(let link, let ending):
            lines.yield("down \(link.peer.name) \(link.direction.rawValue): \(ending)")
        }
    }

    func on<Result: Sendable>(
        _ body: @escaping @Sendable (LinkHub) throws -> Result
    ) async throws -> Result {
        let hub = hub
        return try await hub.eventLoop.submit { try body(hub.value) }.get()
    }

    /// The next line of events and of the log.
    func next() async -> String? {
        var iterator = stream.makeAsyncIterator()
        return await iterator.next(isolation: #isolation)
    }

    func next(startingWith start: String) async -> String? {
        while let line = await next() {
            if line.hasPrefix(start) { return line }
        }
        return nil
    }

    func send(_ text: String, type: UInt8 = 16, to node: Node) async throws -> Bool {
        try await on { $0.send(FrameType(rawValue: type), ByteBuffer(string: text), to: node.id) }
    }

    func dial(_ node: Node) async throws {
        try await on { $0.setPeer(node.id, node.address) }
    }

    func stop() async throws {
        try await on { $0.stop() }.get()
        try await group.shutdownGracefully()
    }
}

/// Starts nodes, and stops them at the end even if `body` throws.
func withNodes(
    _ settings: [(String, Node.Settings)], _ body: ([Node]) async throws -> Void
) async throws {
    var nodes: [Node] = []
    for (name, settings) in settings { nodes.append(try await Node.start(name, settings)) }
    do {
        try await body(nodes)
    } catch {
        for node in nodes { try? await node.stop() }
        throw error
    }
    for node in nodes { try? await node.stop() }
}

/// A log handler that puts the log lines between the events.
private struct LineLog: LogHandler {
    let lines: AsyncStream<String>.Continuation
    var metadata = Logger.Metadata()
    var logLevel = Logger.Level.trace

    init(lines: AsyncStream<String>.Continuation) { self.lines = lines }

    subscript(metadataKey key: String) -> Logger.Metadata.Value? {
        get { metadata[key] }
        set { metadata[key] = newValue }
    }

    func log(event: LogEvent) {
        let reason = event.metadata?["reason"].map { ": \($0)" } ?? ""
        lines.yield("log \(event.message)\(reason)")
    }
}

/// Blocks an event loop, as when the machine swaps or the process is suspended.
final class Blockade: Sendable {
    private let descriptors: (read: Int32, write: Int32)

    init(_ eventLoop: any EventLoop) {
        var pair: [Int32] = [0, 0]
        precondition(pipe(&pair) == 0)
        descriptors = (pair[0], pair[1])
        let descriptor = pair[0]
        eventLoop.execute {
            var byte: UInt8 = 0
            _ = read(descriptor, &byte, 1)
        }
    }

    func lift() {
        _ = write(descriptors.write, [0], 1)
    }

    deinit {
        close(descriptors.read)
        close(descriptors.write)
    }
}

extension LinkTiming {
    /// Timeouts so long that they never expire in a test.
    static var patient: LinkTiming {
        typealias Time = WritableKeyPath<LinkTiming, Duration>
        var timing = LinkTiming()
        for path in [\.silenceMax, \.connectMax, \.handshakeMax, \.helloMax] as [Time] {
            timing[keyPath: path] = .seconds(3_600)
        }
        return timing
    }
}
