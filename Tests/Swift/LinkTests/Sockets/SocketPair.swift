import Glibc
import Keys
import NIOCore
import Testing

@testable import Link
@testable import Sockets

/// One end of a connection on a `SocketLoop`, which records what its socket reports.
final class SocketEnd: StreamReader, @unchecked Sendable {
    // `@unchecked` is safe: `socket` is used on the loop only.
    enum Event: Equatable {
        case bytes([UInt8])
        case closed(String)
    }

    let socket: StreamSocket
    let loop: SocketLoop
    private let events = AsyncStream.makeStream(of: Event.self)

    init(_ socket: StreamSocket) {
        self.socket = socket
        loop = socket.loop
        socket.reader = self
    }

    func received(_ bytes: UnsafeRawBufferPointer) {
        events.continuation.yield(.bytes(Array(bytes)))
    }

    func unsentBytesFell() {}

    func closed(_ error: (any Error)?) {
        events.continuation.yield(.closed(error.map { "\($0)" } ?? "in order"))
        events.continuation.finish()
    }

    func onLoop<Value: Sendable>(
        _ body: @escaping @Sendable (StreamSocket) throws -> Value
    ) async throws -> Value {
        try await loop.submit { try body(self.socket) }.get()
    }

    func write(_ bytes: [UInt8]) async throws {
        try await onLoop { $0.write(ByteBuffer(bytes: bytes)) }
    }

    /// Waits for `count` bytes or for the end of the connection.
    func receive(_ count: Int = .max) async -> (bytes: [UInt8], ending: String?) {
        var all: [UInt8] = []
        for await event in events.stream {
            switch event {
            case .bytes(let bytes): all += bytes
            case .closed(let ending): return (all, ending)
            }
            if all.count >= count { break }
        }
        return (all, nil)
    }
}

/// Runs `body` with both ends of a connection.
func withSocketPair(
    isSecure: Bool = false, _ body: (SocketEnd, SocketEnd) async throws -> Void
) async throws {
    let loop = SocketLoop()
    defer { loop.shutdownGracefully { _ in } }
    let ends = try await loop.submit {
        var descriptors: [CInt] = [0, 0]
        let type = SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue
        try #require(socketpair(AF_UNIX, CInt(type), 0, &descriptors) == 0)
        return try descriptors.map { SocketEnd(try StreamSocket($0, on: loop)) }
    }.get()
    if isSecure {
        let keys = LinkKeys(keyring: Keyring(primary: key(1)))
        let contexts = [try TLSContext.accepting(keys), try TLSContext.dialling(keys)]
        let handshakes = zip(ends, contexts).map { end, context in
            loop.flatSubmit {
                let done = loop.makePromise(of: Void.self)
                let peer = try! SocketAddress(ipAddress: "127.0.0.1", port: 1)
                TLSOpening.start(
                    try! TLSHandler(context, loop: TLSLoop(eventLoop: loop, logger: quiet)),
                    on: OpeningChannel(end.socket, peer: peer), for: end
                ) { socket, _ in
                    socket.reader = end
                    done.succeed()
                }
                return done.futureResult
            }
        }
        for handshake in handshakes { try await handshake.get() }
    }
    try await body(ends[0], ends[1])
}
