import NIOCore
import NIOPosix
import TestSupport

/// A plain TCP connection, for tests that send bytes which no client library would send.
final class RawConnection: Sendable {
    private let channel: any Channel
    /// The received bytes in their order, then nil at the end of the connection.
    private let received = Mailbox<[UInt8]?>()

    private init(channel: any Channel) {
        self.channel = channel
    }

    static func connect(port: Int) async throws -> RawConnection {
        let channel = try await ClientBootstrap(group: NIOSingletons.posixEventLoopGroup)
            .connect(host: "127.0.0.1", port: port).get()
        let connection = RawConnection(channel: channel)
        let received = connection.received
        try await channel.pipeline.addHandler(RawReader(received))
        return connection
    }

    func send(_ bytes: [UInt8]) {
        channel.writeAndFlush(ByteBuffer(bytes: bytes), promise: nil)
    }

    /// Waits until this text was received. Returns false if the connection ends first.
    func wait(for text: String) async throws -> Bool {
        var all = ""
        while !all.contains(text) {
            guard let bytes = try await received.next(within: patience, text) else { return false }
            all += String(decoding: bytes, as: UTF8.self)
        }
        return true
    }

    /// Returns all bytes until the server ends the connection.
    func rest() async throws -> [UInt8] {
        var all: [UInt8] = []
        while let bytes = try await received.next(within: patience, "the end of the connection") {
            all += bytes
        }
        return all
    }

    func drop() {
        channel.close(promise: nil)
    }

    /// Sends one request and returns the answer: the status code, the whole text, and the body
    /// after the head.
    static func get(
        _ path: String, port: Int, headers: [String] = []
    ) async throws -> (status: Int, text: String, body: String) {
        let connection = try await connect(port: port)
        let lines =
            ["GET \(path) HTTP/1.1", "Host: 127.0.0.1:\(port)", "Connection: close"] + headers
        connection.send(Array((lines.joined(separator: "\r\n") + "\r\n\r\n").utf8))
        let text = String(decoding: try await connection.rest(), as: UTF8.self)
        let status = text.split(separator: " ").dropFirst().first.flatMap { Int($0) } ?? 0
        let body = text.unicodeScalars.split(separator: "\r\n\r\n".unicodeScalars).last
        return (status, text, String(body ?? "".unicodeScalars[...]))
    }

    /// Opens a connection and completes the WebSocket upgrade, but sends nothing after it.
    static func upgraded(
        port: Int, path: String = "/v1/play", subprotocol: String? = "hokm.v1"
    ) async throws -> RawConnection {
        let connection = try await connect(port: port)
        let headers = subprotocol.map { ["Sec-WebSocket-Protocol: \($0)"] } ?? []
        connection.send(Array(WebSocketUpgrade.request(path, headers: headers).utf8))
        guard try await connection.wait(for: "\r\n\r\n") else { throw UpgradeRefused() }
        return connection
    }
}

private final class RawReader: ChannelInboundHandler, Sendable {
    typealias InboundIn = ByteBuffer

    private let received: Mailbox<[UInt8]?>

    init(_ received: Mailbox<[UInt8]?>) {
        self.received = received
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        received.put(Array(unwrapInboundIn(data).readableBytesView))
    }

    func channelInactive(context: ChannelHandlerContext) {
        received.put(nil)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }
}
