package import NIOCore
package import Sockets

/// The address where players connect to a cluster.
package struct Endpoint: Sendable, Equatable {
    /// Creates the TLS handler of a connection. Called on its event loop.
    package typealias Secure = @Sendable (SocketLoop) throws -> TLSHandler

    let address: SocketAddress
    /// The value of the `Host` header (RFC 9112, section 3.2).
    let authority: String
    let basePath: String
    let secure: Secure?

    /// The path of the socket, below the base path.
    package static let path = "/v1/play"

    package init(
        address: SocketAddress, authority: String, basePath: String = "", secure: Secure? = nil
    ) {
        self.address = address
        self.authority = authority
        self.basePath = basePath
        self.secure = secure
    }

    package static func == (one: Endpoint, other: Endpoint) -> Bool { one.address == other.address }
}

extension Endpoint {
    /// The result of `probe`.
    package enum Answer: Equatable, Sendable {
        /// A server accepted a WebSocket for the player protocol.
        case opened
        /// There is no such server; with the reason.
        case refused(String)
    }

    /// Opens one connection and closes it again, to check the address before thousands of players
    /// use it.
    package func probe(from source: SocketAddress?, within time: TimeAmount) async throws -> Answer
    {
        let loop = PlayerSocket.sharedLoop
        let promise = loop.makePromise(of: Answer.self)
        return try await loop.flatSubmit {
            let socket = PlayerSocket.connect(to: self, from: source, within: time, on: loop) {
                incoming in
                switch incoming {
                case .open, .message, .closed: promise.succeed(.opened)
                case .refused(let reason, _): promise.succeed(.refused(reason))
                }
            }
            let bound = NIOLoopBound(socket, eventLoop: loop)
            loop.scheduleTask(in: time) { promise.succeed(.refused("no answer in time")) }
            promise.futureResult.whenComplete { _ in bound.value.drop() }
            return promise.futureResult
        }.get()
    }
}
