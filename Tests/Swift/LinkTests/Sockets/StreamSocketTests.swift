import Glibc
import NIOCore
import Testing

@testable import Link
@testable import Sockets

@Suite(.timeLimit(.minutes(2))) struct StreamSocketTests {
    private static let suites: [RecordSuite?] = [nil] + RecordSuite.allCases
    /// More than a socket's buffer takes.
    private static let much = Array(repeatElement(Array(UInt8(0)...250), count: 2_000).joined())

    @Test(arguments: suites)
    func `what the kernel refuses is sent later, before the end`(suite: RecordSuite?) async throws {
        try await withSocketPair(suite: suite) { sender, receiver in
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

    @Test(arguments: suites)
    func `both ends move in the middle of a record and lose nothing`(suite: RecordSuite?)
        async throws
    {
        try await withSocketPair(suite: suite) { sender, receiver in
            try await sender.onLoop { socket in
                socket.write(ByteBuffer(bytes: Self.much))
                receiver.socket.readBytesMax = 100
                receiver.socket.handle(.readable)
                receiver.socket.isReading = false
            }
            try await sender.move { #expect(!$0.unsent.isEmpty) }
            try await receiver.move { #expect($0.unread.count == (suite == nil ? 0 : 100)) }
            try await sender.write([7])
            #expect(await receiver.receive(Self.much.count + 1).bytes == Self.much + [7])
        }
    }

    @Test func `a suspended socket uses no nonce until it resumes`() async throws {
        try await withSocketPair(suite: .aes128) { sender, receiver in
            try await sender.onLoop { socket in
                let state = try #require(socket.suspend())
                socket.write(ByteBuffer(bytes: [1, 2]))
                #expect(socket.tls?.exportRecords() == state.records)
                socket.resume()
            }
            #expect(await receiver.receive(2).bytes == [1, 2])
        }
    }

    @Test func `a forged record ends the connection with an alert`() async throws {
        try await withSocketPair(suite: .aes128) { sender, receiver in
            let record: [UInt8] = [23, 3, 3, 0, 20] + repeatElement(1, count: 20)
            try await sender.onLoop { record.withUnsafeBytes($0.transmit) }
            let (bytes, ending) = await receiver.receive()
            #expect(bytes.isEmpty && ending?.contains("bad record mac") == true)
            #expect(await sender.receive().ending?.contains("alert 20") == true)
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

    @Test func `a socket whose TLS state cannot be exported stays in its process`() async throws {
        try await withSocketPair(suite: .aes128) { end, _ in
            try await end.onLoop { socket in
                socket.tls?.sendCloseNotify(for: socket)
                #expect(socket.suspend() == nil)
            }
        }
    }

    @Test func `the start of a record without keys is not taken for plaintext`() async throws {
        try await withSocketPair { end, _ in
            await #expect(throws: (any Error).self) { try await end.move { $0.unread = [23, 3] } }
        }
    }

    @Test func `a damaged state is refused`() async throws {
        try await withSocketPair(suite: .aes256) { end, _ in
            await #expect(throws: (any Error).self) {
                try await end.move { $0.records.removeLast() }
            }
        }
    }
}
