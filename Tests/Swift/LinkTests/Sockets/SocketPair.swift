import Glibc
import Logging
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

    var socket: StreamSocket { didSet { socket.reader = self } }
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

    /// Continues the connection with a new socket and descriptor, as another process would.
    func move(_ change: @escaping @Sendable (inout SocketState) -> Void = { _ in }) async throws {
        try await onLoop { old in
            var state = try #require(old.suspend())
            state.descriptor = dup(state.descriptor)
            change(&state)
            old.abandon()
            let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
            self.socket = try StreamSocket(
                adopting: state, on: old.loop, tls: TLSLoop(eventLoop: old.loop, logger: logger))
            self.socket.resume()
        }
    }
}

/// Runs `body` with both ends of a connection, which has TLS records if there is a suite.
func withSocketPair(
    suite: RecordSuite? = nil, _ body: (SocketEnd, SocketEnd) async throws -> Void
) async throws {
    let loop = SocketLoop()
    defer { loop.shutdownGracefully { _ in } }
    let ends = try await loop.submit {
        var descriptors: [CInt] = [0, 0]
        let type = SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue
        try #require(socketpair(AF_UNIX, CInt(type), 0, &descriptors) == 0)
        return try descriptors.map { SocketEnd(try StreamSocket($0, on: loop)) }
    }.get()
    for (index, end) in ends.enumerated() {
        guard let suite else { break }
        let keys = try [index, 1 - index].map { side in
            try [UInt8](repeating: UInt8(side), count: suite.secretBytes).withUnsafeBytes {
                try TrafficKeys(suite: suite, secret: $0)
            }
        }
        let layer = RecordLayer(cipher: RecordCipher(), reading: keys[0], writing: keys[1])
        let records = try #require(layer.encode())
        try await end.move { $0.records = records }
    }
    try await body(ends[0], ends[1])
}
