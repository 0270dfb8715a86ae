internal import Glibc
internal import JSON
internal import Keys
internal import NIOCore
internal import Platform
internal import Sockets

/// The WebSocket of a simulated player (RFC 6455). It is small, so that one event loop can serve
/// thousands. Above TCP and TLS it shares no code with the server, so that no mistake is in both.
final class PlayerSocket: StreamReader {
    enum Incoming {
        case open
        /// The bytes are valid only during the call.
        case message(UnsafeRawBufferPointer)
        /// The connection ended, with the close code if the server sent one. This is the last
        /// event.
        case closed(Int?)
        /// No WebSocket was opened, with the reason. This is the last event.
        case refused(String, retryAfter: TimeAmount? = nil)
    }

    /// The bytes of one message. The longest of the protocol is a `joined` with a few KiB.
    private static let messageBytesMax = 1 << 20
    private static let controlBytesMax = 125
    /// The key of every handshake, and the answer that the server must give to it (RFC 6455,
    /// section 4.2.2).
    private static let key = "AAAAAAAAAAAAAAAAAAAAAA=="
    private static let accept = "ICX+Yqv66kxgM0FcWaLWlFLwTAI="

    /// Receives the events; nil after the last one.
    private var handler: ((Incoming) -> Void)?
    private var socket: StreamSocket?
    /// Set while the connection counts there.
    private var queue: HandshakeQueue?
    private let endpoint: Endpoint
    /// The start of a frame or of the answer to the upgrade.
    private var unread: [UInt8] = []
    private var isUpgraded = false
    private var code: Int?

    /// For the few connections that belong to no `SimulatedClients`.
    static let sharedLoop = SocketLoop()

    private init(_ endpoint: Endpoint, _ handler: @escaping (Incoming) -> Void) {
        self.endpoint = endpoint
        self.handler = handler
    }

    /// Must be called on `loop`, where `handler` is called as well.
    static func connect(
        to endpoint: Endpoint, from source: SocketAddress? = nil, within time: TimeAmount,
        on loop: SocketLoop, queue: HandshakeQueue? = nil,
        _ handler: @escaping (Incoming) -> Void
    ) -> PlayerSocket {
        let player = PlayerSocket(endpoint, handler)
        func dial() {
            _ = SocketDialler(endpoint.address, from: source, on: loop, timeout: time) { result in
                switch result {
                case .success(let socket): player.connected(socket)
                case .failure(let error): player.closed(error)
                }
            }
        }
        guard let queue else {
            dial()
            return player
        }
        queue.add {
            guard player.handler != nil else { return false }
            player.queue = queue
            dial()
            return true
        }
        return player
    }

    func send(_ message: JSONValue) { send(opcode: 0x1, message.bytes) }

    /// Closes the connection without a close frame. No further event follows.
    func drop() {
        handler = nil
        socket.take()?.close()
        queue.take()?.finish()
    }

    private func send(opcode: UInt8, _ payload: [UInt8]) {
        guard let socket, isUpgraded else { return }
        var frame = ByteBufferAllocator().buffer(capacity: payload.count + 8)
        frame.writeInteger(0x80 | opcode)
        if payload.count < 126 {
            frame.writeInteger(0x80 | UInt8(payload.count))
        } else {
            frame.writeInteger(UInt8(0x80 | 126))
            frame.writeInteger(UInt16(payload.count))
        }
        // A constant mask is enough: random masks only protect against attacks on proxies (section
        // 10.3).
        let mask: [UInt8] = [0x5A, 0xC3, 0x0F, 0x99]
        frame.writeBytes(mask)
        frame.writeBytes(payload.enumerated().map { $1 ^ mask[$0 & 3] })
        socket.write(frame)
    }

    private func end(_ last: Incoming) {
        let handler = handler
        drop()
        handler?(last)
    }

    /// A short text without details such as addresses, so that equal reasons can be counted
    /// together.
    private static func reason(of error: (any Error)?) -> String {
        switch error {
        case let error as IOError where error.errnoCode == ETIMEDOUT: "no answer in time"
        case let error as IOError: SystemError(number: error.errnoCode).text
        case let error?: "\(error)"
        case nil: "the connection ended"
        }
    }

    // MARK: Events of the socket

    private func connected(_ socket: StreamSocket) {
        guard handler != nil else { return socket.close() }
        self.socket = socket
        guard let secure = endpoint.secure else { return requestUpgrade(on: socket) }
        let channel = OpeningChannel(socket, peer: endpoint.address)
        TLSOpening.start(try secure(socket.loop), on: channel, for: self) { socket, _ in
            self.requestUpgrade(on: socket)
        }
    }

    private func requestUpgrade(on socket: StreamSocket) {
        queue.take()?.finish()
        socket.reader = self
        let lines = [
            "GET \(endpoint.basePath)\(Endpoint.path) HTTP/1.1", "Host: \(endpoint.authority)",
            "Connection: Upgrade",
            "Upgrade: websocket",
            "Sec-WebSocket-Version: 13", "Sec-WebSocket-Key: \(Self.key)",
            "Sec-WebSocket-Protocol: hokm.v1", "", "",
        ]
        socket.write(ByteBuffer(string: lines.joined(separator: "\r\n")))
    }

    func received(_ bytes: UnsafeRawBufferPointer) {
        guard !unread.isEmpty else { return read(bytes) }
        (exchange(&unread, with: []) + bytes).withUnsafeBytes(read)
    }

    func unsentBytesFell() {}

    func closed(_ error: (any Error)?) {
        end(isUpgraded ? .closed(code) : .refused(Self.reason(of: error)))
    }

    // MARK: Parsing

    private func read(_ bytes: UnsafeRawBufferPointer) {
        var rest = bytes
        while handler != nil, let count = isUpgraded ? readFrame(rest) : readUpgrade(rest) {
            rest = UnsafeRawBufferPointer(rebasing: rest[count...])
        }
        guard rest.count <= Self.messageBytesMax else { return closed(nil) }
        if !rest.isEmpty { unread = Array(rest) }
    }

    /// Reads the answer to the HTTP upgrade.
    ///
    /// - Returns: its length; nil if it is incomplete.
    private func readUpgrade(_ bytes: UnsafeRawBufferPointer) -> Int? {
        let blank = Array("\r\n\r\n".utf8)
        guard let end = bytes.indices.first(where: { bytes[$0...].starts(with: blank) }) else {
            return nil
        }
        let lines = bytes[..<end].split(whereSeparator: blank.contains).map {
            String(decoding: $0, as: UTF8.self)
        }
        let status = lines.first ?? ""
        if status.hasPrefix("HTTP/1.1 101 "), lines.contains(where: { $0.hasSuffix(Self.accept) }) {
            isUpgraded = true
            handler?(.open)
        } else {
            let name = "retry-after: "
            let seconds = lines.first { $0.lowercased().hasPrefix(name) }.flatMap {
                UInt16($0.dropFirst(name.count))
            }
            self.end(
                .refused(
                    "the answer was '\(status.prefix(60))'",
                    retryAfter: seconds.map { .seconds(Int64($0)) }))
        }
        return end + blank.count
    }

    /// Reads the next frame.
    ///
    /// - Returns: its length; nil if it is incomplete.
    private func readFrame(_ bytes: UnsafeRawBufferPointer) -> Int? {
        guard bytes.count >= 2 else { return nil }
        let short = UInt64(bytes[1] & 0x7F)
        let header = short < 126 ? 2 : short == 126 ? 4 : 10
        guard bytes.count >= header else { return nil }
        let count = header == 2 ? short : bytes[2..<header].reduce(0) { $0 << 8 | UInt64($1) }
        guard count <= bytes.count - header else { return nil }
        let payload = UnsafeRawBufferPointer(rebasing: bytes[header..<header + Int(count)])
        switch bytes[0] & 0x0F {
        case 0x1: handler?(.message(payload))
        case 0x8:
            code = payload.count >= 2 ? Int(payload[0]) << 8 | Int(payload[1]) : nil
            send(opcode: 0x8, Array(payload.prefix(Self.controlBytesMax)))
        case 0x9: send(opcode: 0xA, Array(payload.prefix(Self.controlBytesMax)))
        default: break
        }
        return header + payload.count
    }
}
