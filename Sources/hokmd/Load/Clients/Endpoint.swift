package import NIOCore

/// The address where players connect to a cluster.
package struct Endpoint: Sendable, Equatable {
    /// Creates the TLS handlers, which come first in the pipeline of a connection. Called on its
    /// event loop.
    package typealias Secure = @Sendable (any Channel) throws -> [any ChannelHandler]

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
    package func probe(within time: TimeAmount, on loop: any EventLoop) async throws -> Answer {
        let promise = loop.makePromise(of: Answer.self)
        return try await loop.flatSubmit {
            let socket = PlayerSocket.connect(to: self, within: time, on: loop) { incoming in
                switch incoming {
                case .open, .message, .closed: promise.succeed(.opened)
                case .refused(let reason): promise.succeed(.refused(reason))
                }
            }
            let bound = NIOLoopBound(socket, eventLoop: loop)
            promise.futureResult.whenComplete { _ in bound.value.drop() }
            return promise.futureResult
        }.get()
    }
}
