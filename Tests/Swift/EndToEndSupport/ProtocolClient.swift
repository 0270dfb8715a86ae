import JSON
import NIOCore
import NIOHTTP1
import NIOPosix
import NIOWebSocket

/// An event on a client's connection.
enum Incoming: Sendable, Equatable {
    case message(JSONValue)
    /// A text frame that is not JSON, or a binary frame.
    case strange([UInt8])
    /// The connection ended, with the code of the server's Close frame if there was one.
    case closed(Int?)
}

/// Thrown when the server refuses the WebSocket upgrade.
struct UpgradeRefused: Error {}

/// A WebSocket client on NIO's own codecs, so that it shares no code with the server.
final class ProtocolClient: Sendable {
    /// An event with the number of its connection, since several connections share one mailbox.
    struct Arrival: Sendable {
        let connection: Int
        let incoming: Incoming
    }

    private let channel: any Channel

    private init(channel: any Channel) {
        self.channel = channel
    }

    /// - Parameter connection: the number that this connection's events have in `mailbox`.
    static func connect(
        port: Int, path: String = "/v1/play", subprotocol: String? = "hokm.v1",
        forwardedFor: String? = nil, as connection: Int = 0, into mailbox: Mailbox<Arrival>
    ) async throws -> ProtocolClient {
        let outcome: EventLoopFuture<any Channel> = try await ClientBootstrap(
            group: NIOSingletons.posixEventLoopGroup
        ).connect(host: "127.0.0.1", port: port) { channel in
            channel.eventLoop.makeCompletedFuture {
                let upgrader = NIOTypedWebSocketClientUpgrader<any Channel>(maxFrameSize: 1 << 24) {
                    channel, _ in
                    channel.eventLoop.makeCompletedFuture {
                        try channel.pipeline.syncOperations.addHandler(
                            FrameReader {
                                mailbox.put(Arrival(connection: connection, incoming: $0))
                            })
                        return channel
                    }
                }
                var head = HTTPRequestHead(version: .http1_1, method: .GET, uri: path)
                head.headers.add(name: "Host", value: "127.0.0.1:\(port)")
                if let forwardedFor {
                    head.headers.add(name: "X-Forwarded-For", value: forwardedFor)
                }
                if let subprotocol {
                    head.headers.add(name: "Sec-WebSocket-Protocol", value: subprotocol)
                }
                let configuration = NIOTypedHTTPClientUpgradeConfiguration(
                    upgradeRequestHead: head, upgraders: [upgrader]
                ) { $0.eventLoop.makeFailedFuture(UpgradeRefused()) }
                return try channel.pipeline.syncOperations.configureUpgradableHTTPClientPipeline(
                    configuration: .init(upgradeConfiguration: configuration))
            }
        }
        return ProtocolClient(channel: try await outcome.get())
    }

    func send(_ message: JSONValue) {
        send(text: message.bytes)
    }

    /// Sends at a later time, for clients that keep to the rate limit.
    func send(_ message: JSONValue, at time: NIODeadline) {
        send(text: message.bytes, at: time)
    }

    func send(text: [UInt8], at time: NIODeadline) {
        channel.eventLoop.scheduleTask(deadline: time) { self.send(text: text) }
    }

    func send(text: [UInt8]) {
        send(.text, text)
    }

    func send(_ opcode: WebSocketOpcode, _ payload: [UInt8], fin: Bool = true) {
        channel.writeAndFlush(
            WebSocketFrame(
                fin: fin, opcode: opcode, maskKey: .random(), data: ByteBuffer(bytes: payload)),
            promise: nil)
    }

    /// Ends the connection without a Close frame, as when the network fails.
    func drop() {
        channel.close(promise: nil)
    }

    /// Stops reading, like a phone that has lost its network.
    func stall() {
        channel.setOption(.autoRead, value: false).whenComplete { _ in }
    }

    /// Ends a `stall`.
    func recover() {
        channel.setOption(.autoRead, value: true).whenComplete { _ in }
    }
}

/// Joins the fragments of messages, and answers Ping and Close frames.
private final class FrameReader: ChannelInboundHandler {
    typealias InboundIn = WebSocketFrame
    typealias OutboundOut = WebSocketFrame

    private let handler: (Incoming) -> Void
    private var message: [UInt8] = []
    private var code: Int?

    init(_ handler: @escaping (Incoming) -> Void) {
        self.handler = handler
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let frame = unwrapInboundIn(data)
        var payload = frame.unmaskedData
        switch frame.opcode {
        case .text, .continuation:
            message += payload.readableBytesView
            guard frame.fin else { return }
            if let value = try? JSONValue.parse(message) {
                handler(.message(value))
            } else {
                handler(.strange(message))
            }
            message = []
        case .binary: handler(.strange(Array(payload.readableBytesView)))
        case .ping: answer(.pong, payload, context)
        case .connectionClose:
            code = payload.readInteger(as: UInt16.self).map(Int.init)
            answer(.connectionClose, frame.unmaskedData, context)
        default: break
        }
    }

    private func answer(
        _ opcode: WebSocketOpcode, _ payload: ByteBuffer, _ context: ChannelHandlerContext
    ) {
        let frame = WebSocketFrame(fin: true, opcode: opcode, maskKey: .random(), data: payload)
        context.writeAndFlush(wrapOutboundOut(frame), promise: nil)
    }

    func channelInactive(context: ChannelHandlerContext) {
        handler(.closed(code))
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }
}
