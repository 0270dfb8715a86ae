import ArgumentParser
import Core
import Gateway
import Link
import NIOCore
import NIOPosix
import Platform
import Sockets

/// The listener needs a source of players' sessions, which this benchmark does not use.
final class NoPlayers: SessionSource {
    func session(for address: SocketAddress?, now: Instant) -> EchoSession { EchoSession() }
}

/// A server on one event loop, with the clients that are connected to it.
struct Contestant {
    let loop: any EventLoop
    let clients: EchoClients

    /// The CPU time that the loop's thread has used.
    private func used() async throws -> Duration {
        try await loop.submit { SystemClock.threadTime }.get()
    }

    /// The server's CPU time for the whole load.
    func cost(of load: EchoLoad) async throws -> Duration {
        let before = try await used()
        try await clients.run(load)
        return try await used() - before
    }
}

/// Measures the CPU time of the server's thread for each echoed message, including the kernel's
/// part. The clients run in another thread.
struct EchoBenchmark: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "echo", abstract: "Compares our WebSocket with NIO's own.")

    @Option(help: "The number of connections to each server.", transform: positiveCount)
    var connections: Int = 100

    @Option(help: "The number of runs, of which the median counts.", transform: positiveCount)
    var runs: Int = 5

    func run() async throws {
        let ourLoops = SocketLoopGroup(count: 1)
        let groups: [any EventLoopGroup] =
            [ourLoops] + (0..<2).map { _ in MultiThreadedEventLoopGroup(numberOfThreads: 1) }

        // The clients answer no Ping, and wait while the other server is measured.
        var limits = GatewayLimits()
        limits.pingInterval = .seconds(3_600)
        limits.silenceMax = .seconds(3_600)
        let listener = try await PlayerListener.start(
            host: "127.0.0.1", port: 0, group: ourLoops, limits: limits, routes: Routes(echo: true)
        ) { _ in NoPlayers() }
        let plain = try await PlainEcho.start(on: groups[1])
        guard let plainAddress = plain.localAddress else { preconditionFailure("it is bound") }

        let ours = Contestant(
            loop: groups[0].next(),
            clients: try await .connect(
                connections, to: listener.address, path: "/v1/echo", on: groups[2].next()))
        let stock = Contestant(
            loop: groups[1].next(),
            clients: try await .connect(
                connections, to: plainAddress, path: "/", on: groups[2].next()))

        for (bytes, inBurst) in [(100, 1), (100, 16), (1024, 1), (1024, 16), (16_384, 1)] {
            let load = EchoLoad(
                messageBytes: bytes, messagesInBurst: inBurst,
                bursts: max(20, 100_000 / connections / inBurst / max(1, bytes / 1024)))
            let messages = connections * load.messagesInBurst * load.bursts
            var oursTimes: [Duration] = []
            var stockTimes: [Duration] = []
            for _ in 0..<runs {
                oursTimes.append(try await ours.cost(of: load))
                stockTimes.append(try await stock.cost(of: load))
            }
            print(
                "\(bytes) bytes, \(inBurst) at a time:",
                "hokmd \(microseconds(oursTimes, messages)),",
                "plain NIO \(microseconds(stockTimes, messages)) of CPU a message")
        }

        try await ours.clients.close()
        try await stock.clients.close()
        try await plain.close().get()
        await listener.stopAccepting()
        for group in groups { try await group.shutdownGracefully() }
    }

    private func microseconds(_ times: [Duration], _ messages: Int) -> String {
        twoDecimals(times.sorted()[times.count / 2] / .microseconds(messages)) + " µs"
    }
}
