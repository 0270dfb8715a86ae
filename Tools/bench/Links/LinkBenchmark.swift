import ArgumentParser
import Core
import Glibc
import Keys
import Link
import Logging
import NIOCore
import Sockets

/// Measures frames between two `LinkHub`s on loopback, each on its own event loop.
struct LinkBenchmark: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "links", abstract: "Measures a link between two nodes.")

    static let frameBytes = 64

    func run() async throws {
        for (batch, rounds) in [(1, 20_000), (10, 20_000), (100, 5_000)] {
            try await measure(batch: batch, rounds: rounds)
        }
    }

    /// Sends a batch of frames in one tick, waits until all have come back, and repeats that.
    private func measure(batch: Int, rounds: Int) async throws {
        let group = SocketLoopGroup(count: 2)
        let loops = group.loops
        guard let key = Key.generate() else { preconditionFailure("no locked memory") }
        let address = try await start(loops[0], "server", key) { hub in
            hub.onFrame = { [unowned hub] type, payload, id, _ in hub.send(type, payload, on: id) }
        }.address
        let promise = loops[1].makePromise(of: Double.self)
        let rounder = try await loops[1].submit {
            NIOLoopBound(
                BatchSender(batch: batch, rounds: rounds, promise: promise), eventLoop: loops[1])
        }.get()
        let (client, _) = try await start(loops[1], "client", key) { hub in
            hub.onEvent = { [unowned hub] in rounder.value.handle($0, hub) }
            hub.onFrame = { [unowned hub] _, _, _, _ in rounder.value.frameReturned(hub) }
        }
        let before = processorSeconds
        try await loops[1].submit { client.value.setPeer(NodeID(name: "server"), address) }.get()
        let seconds = try await promise.futureResult.get()
        let frames = Double(2 * batch * rounds)
        let processor = (processorSeconds - before) * 1e6 / frames
        print(
            "batch=\(batch) frames_per_second=\(Int(frames / seconds))",
            "round_trip_us=\(Int(seconds * 1e6) / rounds)",
            "cpu_us_per_frame=\((processor * 100).rounded() / 100)")
        try await group.shutdownGracefully()
    }

    private func start(
        _ loop: SocketLoop, _ name: String, _ key: Key,
        _ setUp: @escaping @Sendable (LinkHub) -> Void
    ) async throws -> (hub: NIOLoopBound<LinkHub>, address: Address) {
        let (hub, address) = try await loop.submit {
            let hub = try LinkHub(
                eventLoop: loop,
                identity: LinkIdentity(name: name, cluster: "bench", instance: 1),
                keyring: Keyring(primary: key),
                logger: Logger(label: name) { _ in SwiftLogNoOpLogHandler() })
            setUp(hub)
            return (
                NIOLoopBound(hub, eventLoop: loop),
                hub.listen(on: Address(ipv4: 0x7F00_0001, port: 0))
            )
        }.get()
        return (hub, try await address.get())
    }

    private var processorSeconds: Double {
        Double(clock()) / Double(CLOCKS_PER_SEC)
    }
}

/// Sends one batch after the other. Used only on the client's event loop.
private final class BatchSender {
    private let batch: Int
    private var roundsLeft: Int
    private var outstanding = 0
    private var start = ContinuousClock.now
    private let promise: EventLoopPromise<Double>
    private let server = NodeID(name: "server")
    private let payload = ByteBuffer(repeating: 7, count: LinkBenchmark.frameBytes)

    init(batch: Int, rounds: Int, promise: EventLoopPromise<Double>) {
        self.batch = batch
        self.roundsLeft = rounds
        self.promise = promise
    }

    func handle(_ event: LinkEvent, _ hub: LinkHub) {
        switch event {
        case .up:
            start = .now
            send(hub)
        case .incompatible, .broken: break
        case .down(_, let ending): promise.fail(ending)
        }
    }

    func frameReturned(_ hub: LinkHub) {
        outstanding -= 1
        if outstanding == 0 { send(hub) }
    }

    private func send(_ hub: LinkHub) {
        guard roundsLeft > 0 else {
            let (seconds, attoseconds) = start.duration(to: .now).components
            return promise.succeed(Double(seconds) + Double(attoseconds) / 1e18)
        }
        roundsLeft -= 1
        outstanding = batch
        for _ in 0..<batch { hub.send(.firstFree, payload, to: server) }
    }
}
