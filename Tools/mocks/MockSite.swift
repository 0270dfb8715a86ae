import CSodium
import Core
import Glibc
import Logging
package import NIOCore
import NIOHTTP1
import NIOPosix
import Platform
package import Sockets
import Synchronization

/// The webhook endpoint of a game site, on a free loopback port. It records what it receives, and
/// can misbehave.
package final class MockSite: Sendable {
    package enum Manner: Sendable {
        /// Sends this text, and keeps the connection.
        case answer(String)
        /// Closes the connection, as if the answer was lost.
        case hangUp
        case silence
        /// Sends `start`, and then `rest` again and again.
        case endless(start: String, rest: String)

        package static let accept = status(204)

        /// One huge chunk. A body without a length would be complete when the site goes down.
        package static func endlessBody(status: Int) -> Manner {
            endless(
                start: "HTTP/1.1 \(status) Mock\r\nTransfer-Encoding: chunked\r\n\r\nffffffff\r\n",
                rest: String(repeating: "x", count: 1 << 16))
        }

        package static func status(_ code: Int, _ headers: String...) -> Manner {
            let lines = ["HTTP/1.1 \(code) Mock", "Content-Length: 0"] + headers
            return .answer(lines.joined(separator: "\r\n") + "\r\n\r\n")
        }
    }

    package struct Post: Sendable {
        package let target: String
        package let id: String
        package let timestamp: String
        package let signatures: [Substring]
        package fileprivate(set) var body: [UInt8] = []
        package let arrived = NIODeadline.now()

        package func isSigned(with secret: SiteSecret) -> Bool {
            let code = secret.code(of: Array("\(id).\(timestamp).".utf8) + body)
            return signatures.contains("v1,\(Base64.encode(code))")
        }
    }

    private struct State {
        var manner: @Sendable (_ number: Int) -> Manner = { _ in .accept }
        var posts: [Post] = []
        var listener: (any Channel)?
        var open: [ObjectIdentifier: any Channel] = [:]
        var connectionsCount = 0
    }

    package let port: Int
    private let tls: TLSContext?
    private let state = Mutex(State())
    /// A socket that is bound to the port and does not listen. It keeps the port while the site is
    /// down.
    private let reservation: CInt

    package init(tls: TLSContext? = nil) async throws {
        self.tls = tls
        let socket = socket(AF_INET, CInt(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        var on: CInt = 1
        try SystemError.check(setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &on, 4))
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_addr.s_addr = INADDR_LOOPBACK.bigEndian
        var size = socklen_t(MemoryLayout.size(ofValue: address))
        try withUnsafeMutableBytes(of: &address) {
            let pointer = $0.baseAddress?.assumingMemoryBound(to: sockaddr.self)
            try SystemError.check(bind(socket, pointer, size))
            try SystemError.check(getsockname(socket, pointer, &size))
        }
        reservation = socket
        port = Int(UInt16(bigEndian: address.sin_port))
        try await comeUp()
    }

    deinit {
        _ = closeChannels()
        close(reservation)
    }

    package var posts: [Post] { state.withLock { $0.posts } }
    /// How many connections it has accepted.
    package var connectionsCount: Int { state.withLock { $0.connectionsCount } }
    package var openCount: Int { state.withLock { $0.open.count } }

    /// - Parameter manner: called with the number of each request, from 1.
    package func behave(_ manner: @escaping @Sendable (_ number: Int) -> Manner) {
        state.withLock { $0.manner = manner }
    }

    /// Closes all connections, and refuses new ones. Returns when the port is free for `comeUp`.
    package func goDown() async throws {
        for closed in closeChannels() { try await closed.get() }
    }

    private func closeChannels() -> [EventLoopFuture<Void>] {
        let channels = state.withLock { [$0.listener.take()].compactMap { $0 } + $0.open.values }
        for channel in channels { channel.close(promise: nil) }
        return channels.map(\.closeFuture)
    }

    package func comeUp() async throws {
        let listener = try await ServerBootstrap(group: NIOSingletons.posixEventLoopGroup)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelInitializer { [weak self] channel in
                channel.eventLoop.makeCompletedFuture { try self?.accept(channel) }
            }.bind(host: "127.0.0.1", port: port).get()
        state.withLock { $0.listener = listener }
    }

    private func accept(_ channel: any Channel) throws {
        let key = ObjectIdentifier(channel)
        state.withLock {
            $0.open[key] = channel
            $0.connectionsCount += 1
        }
        channel.closeFuture.whenComplete { [weak self] _ in
            self?.state.withLock { $0.open[key] = nil }
        }
        let pipeline = channel.pipeline.syncOperations
        if let tls {
            let silent = Logger(label: "site") { _ in SwiftLogNoOpLogHandler() }
            try pipeline.addHandler(
                TLSHandler(tls, loop: TLSLoop(eventLoop: channel.eventLoop, logger: silent)))
        }
        try pipeline.addHandlers(ByteToMessageHandler(HTTPRequestDecoder()), Handler(self))
    }

    private func receive(_ post: Post, on channel: any Channel) {
        let manner = state.withLock {
            $0.posts.append(post)
            return $0.manner($0.posts.count)
        }
        switch manner {
        case .answer(let text): channel.writeAndFlush(ByteBuffer(string: text), promise: nil)
        case .hangUp: channel.close(promise: nil)
        case .silence: break
        case .endless(let start, let rest):
            // Without a pause, the shared loop would read no socket until this one's buffer is full.
            let pause = TimeAmount.milliseconds(10)
            channel.write(ByteBuffer(string: start), promise: nil)
            channel.eventLoop.scheduleRepeatedAsyncTask(initialDelay: .zero, delay: pause) { task in
                channel.writeAndFlush(ByteBuffer(string: rest)).recover { _ in task.cancel() }
            }
        }
    }

    private final class Handler: ChannelInboundHandler {
        typealias InboundIn = HTTPServerRequestPart

        private weak let site: MockSite?
        private var post: Post?

        init(_ site: MockSite) { self.site = site }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            switch unwrapInboundIn(data) {
            case .head(let head):
                func header(_ name: String) -> String { head.headers.first(name: name) ?? "" }
                post = Post(
                    target: head.uri, id: header("webhook-id"),
                    timestamp: header("webhook-timestamp"),
                    signatures: header("webhook-signature").split(separator: " "))
            case .body(let bytes): post?.body += bytes.readableBytesView
            case .end: if let post { site?.receive(post, on: context.channel) }
            }
        }

        func errorCaught(context: ChannelHandlerContext, error: any Error) {
            context.close(promise: nil)
        }
    }
}

/// A random secret that a site shares with hokmd.
package struct SiteSecret: Sendable {
    let bytes = (0..<32).map { _ in UInt8.random(in: 0...255) }

    package init() {}

    /// Its line in a `webhook-secret-file`.
    package var line: String { "whsec_\(Base64.encode(bytes))\n" }

    /// HMAC-SHA256.
    func code(of content: [UInt8]) -> [UInt8] {
        var code = [UInt8](repeating: 0, count: 32)
        crypto_auth_hmacsha256(&code, content, UInt64(content.count), bytes)
        return code
    }
}
