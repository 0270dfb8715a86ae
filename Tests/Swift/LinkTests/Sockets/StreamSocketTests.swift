import Glibc
import NIOCore
import Testing

@testable import Link
@testable import Sockets

@Suite(.timeLimit(.minutes(2))) struct StreamSocketTests {
    /// More than a socket's buffer takes.
    private static let much = Array(repeatElement(Array(UInt8(0)...250), count: 2_000).joined())

    @Test(arguments: [false, true])
    func `what the kernel refuses is sent later, before the end`(isSecure: Bool) async throws {
        try await withSocketPair(isSecure: isSecure) { sender, receiver in
            try await sender.onLoop { socket in
                socket.write(ByteBuffer(bytes: Self.much))
                #expect(socket.unsentBytes > 0)
                socket.write(ByteBuffer(bytes: [7]))
                socket.endOutput()
                socket.write(ByteBuffer(bytes: [8]))
            }
            let (bytes, ending) = await receiver.receive()
            #expect(bytes == Self.much + [7])
            #expect(ending == "in order")
        }
    }

    @Test func `a forged record ends the connection with an alert`() async throws {
        try await withSocketPair(isSecure: true) { sender, receiver in
            let record: [UInt8] = [23, 3, 3, 0, 20] + repeatElement(1, count: 20)
            try await sender.onLoop { record.withUnsafeBytes($0.transmit) }
            let (bytes, ending) = await receiver.receive()
            #expect(bytes.isEmpty && ending?.contains("bad record mac") == true)
            #expect(await sender.receive().ending?.contains("alert bad record mac") == true)
        }
    }

    @Test func `a socket that does not read still notices the end`() async throws {
        try await withSocketPair { sender, receiver in
            try await receiver.onLoop { $0.isReading = false }
            try await sender.write([1])
            try await sender.onLoop { $0.close() }
            #expect(await receiver.receive() == ([1], "in order"))
        }
    }

    @Test func `a failed write does not drop the peer's last bytes`() async throws {
        try await withSocketPair { end, peer in
            try await end.onLoop { socket in
                peer.socket.write(ByteBuffer(bytes: [1]))
                peer.socket.close()
                socket.write(ByteBuffer(bytes: [2]))
            }
            #expect(await end.receive() == ([1], "in order"))
        }
    }
}
