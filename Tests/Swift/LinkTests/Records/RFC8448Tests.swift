import NIOCore
import Testing

@testable import Link
@testable import Sockets

/// The records after the handshake in RFC 8448, section 3, through a `StreamSocket`.
@Suite(.timeLimit(.minutes(2))) struct RFC8448Tests {
    struct Side {
        var secret: [UInt8]
        /// The server's first record is its session ticket.
        var sequence: UInt64
        var data: [UInt8]
        var closeNotify: [UInt8]

        func keys() throws -> TrafficKeys {
            try secret.withUnsafeBytes {
                try TrafficKeys(suite: .aes128, secret: $0, sequence: sequence)
            }
        }
    }

    private static let payload = Array(UInt8(0)..<50)
    private static let client = Side(
        secret: bytes("9e40646ce79a7f9dc05af8889bce6552875afa0b06df0087f792ebb7c17504a5"),
        sequence: 0,
        data: bytes(
            """
            1703030043a23f7054b62c94d0affafe8228ba55cbefacea42f914aa66bcab3f2b9819a8a5b46b39\
            5bd54a9a20441e2b62974e1f5a6292a2977014bd1e3deae63aeebb21694915e4
            """),
        closeNotify: bytes("1703030013c9872760655666b74d7ff1153efd6db6d0b0e3"))
    private static let server = Side(
        secret: bytes("a11af9f05531f856ad47116b45a950328204b4f44bfb6b3a4b4f1f3fcb631643"),
        sequence: 1,
        data: bytes(
            """
            17030300432e937e11ef4ac740e538ad36005fc4a46932fc3225d05f82aa1b36e30efaf97d90e6df\
            fc602dcb501a59a8fcc49c4bf2e5f0a21c0047c2abf332540dd032e167c2955d
            """),
        closeNotify: bytes("1703030013b58fd67166ebf599d24720cfbe7efa7a8864a9"))

    private static func bytes(_ hexadecimal: String) -> [UInt8] {
        let digits = hexadecimal.compactMap(\.hexDigitValue)
        return stride(from: 0, to: digits.count, by: 2).map {
            UInt8(digits[$0] * 16 + digits[$0 + 1])
        }
    }

    @Test(arguments: [true, false])
    func `each side reads and writes the records of the RFC`(isServer: Bool) async throws {
        let (own, other) = isServer ? (Self.server, Self.client) : (Self.client, Self.server)
        let layer = RecordLayer(
            cipher: RecordCipher(), reading: try other.keys(), writing: try own.keys())
        let records = try #require(layer.encode())
        try await withSocketPair { end, wire in
            try await end.move { $0.records = records }
            try await wire.write(other.data)
            #expect(await end.receive(Self.payload.count).bytes == Self.payload)
            try await end.write(Self.payload)
            try await wire.write(other.closeNotify)
            #expect(await end.receive() == ([], "in order"))
            #expect(await wire.receive().bytes == own.data + own.closeNotify)
        }
    }
}
