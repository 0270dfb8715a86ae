import ArgumentParser
import CMalloc
import Glibc
import Keys
import Link
import Logging
import NIOCore
import NIOPosix
import Sockets

/// A TLS server like the player port's, but without players: it returns what it receives. It
/// answers the text `heap` with the number of bytes that this process has from its allocator.
struct TLSEchoServer: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "serve", abstract: "Runs an echo server for other programs to measure.")

    @Argument(help: "A certificate and its key. Without them, the server uses plain TCP.")
    var paths: [String] = []

    func validate() throws {
        guard [0, 2].contains(paths.count) else {
            throw ValidationError("name a certificate and its key")
        }
    }

    func run() async throws {
        let files = paths.isEmpty ? nil : CertificateFiles(certificate: paths[0], key: paths[1])
        guard let clusterKey = Key.generate() else { preconditionFailure("no locked memory") }
        let tickets = TicketKeys(keyring: Keyring(primary: clusterKey), day: 20_000)
        let certificates = try files.map { try TLSCertificates([$0], tickets: tickets) }
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let eventLoop = group.next()
        let loop = try await eventLoop.submit {
            NIOLoopBound(
                TLSLoop(eventLoop: eventLoop, logger: Logger(label: "bench")),
                eventLoop: eventLoop)
        }.get()
        let channel = try await ServerBootstrap(group: eventLoop)
            .serverChannelOption(.backlog, value: 1_024)
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .childChannelOption(
                .recvAllocator, value: FixedSizeRecvByteBufferAllocator(capacity: 2_048)
            )
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let pipeline = channel.pipeline.syncOperations
                    if let context = certificates?.context {
                        try pipeline.addHandler(TLSHandler(context, loop: loop.value))
                    }
                    try pipeline.addHandler(Echo())
                }
            }
            .bind(host: "127.0.0.1", port: 0).get()
        printLine("listening port=\(channel.localAddress?.port ?? 0)")
        try await channel.closeFuture.get()
    }

    private final class Echo: ChannelInboundHandler {
        typealias InboundIn = ByteBuffer

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            let bytes = unwrapInboundIn(data)
            let isQuestion = bytes.readableBytesView.elementsEqual("heap\n".utf8)
            let answer = isQuestion ? ByteBuffer(string: "\(TLSEchoServer.heapBytes)\n") : bytes
            context.write(NIOAny(answer), promise: nil)
        }

        func channelReadComplete(context: ChannelHandlerContext) { context.flush() }

        func errorCaught(context: ChannelHandlerContext, error: any Error) {}
    }

    private static var heapBytes: Int {
        let information = mallinfo2()
        return information.uordblks + information.hblkhd
    }
}
