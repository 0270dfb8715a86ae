import FuzzTargets
import Link
import NIOCore
import Sockets
import Testing

/// What the TLS record layer does with records that no correct client sends.
@Suite struct RecordLayerTests {
    /// Each record is its content type, then its content.
    @Test(
        arguments: [
            ([[22, 1, 0, 0, 0]], .unexpectedMessage), ([[22]], .unexpectedMessage),
            ([[21]], .unexpectedMessage),
            ([[22, 24, 0, 0, 2, 0, 0]], .decodeError), ([[22, 24, 0, 0, 1, 2]], .illegalParameter),
            ([[22, 24, 0, 0, 1, 0, 24]], .unexpectedMessage),
            ([[22, 24, 0], [23, 7]], .unexpectedMessage),
            ([[22, 24, 0, 0, 1, 0], [23, 7]], .badRecordMAC), ([[21, 1, 0, 0]], .decodeError),
            (Array(repeating: [23], count: 33), .unexpectedMessage),
            (Array(repeating: [21, 1, 90], count: 33), .unexpectedMessage),
        ] as [([[UInt8]], RecordAlert)])
    func `a broken rule gets its alert and nothing after it`(records: [[UInt8]], alert: RecordAlert)
        throws
    {
        var peer = try RecordPeer()
        for record in records {
            try peer.send(Array(record[1...]), as: .init(rawValue: record[0])!)
        }
        #expect(peer.deliver() != .wantsInput)
        #expect(peer.accepted.readableBytes == 0)
        #expect(try peer.nextAnswer() == [21, 2, alert.rawValue])
        #expect(throws: RecordAlert.self) { try peer.answer([1]) }
    }

    @Test(arguments: RecordSuite.allCases)
    func `a record with any bit changed is not accepted`(suite: RecordSuite) throws {
        for bit in 0..<25 * 8 {
            var peer = try RecordPeer(suite: suite)
            try peer.send([1, 2, 3], as: .data)
            peer.sent.withUnsafeMutableReadableBytes { $0[bit / 8] ^= 1 << (bit % 8) }
            _ = peer.deliver()
            #expect(peer.accepted.readableBytes == 0)
        }
    }

    @Test func `a replayed record is refused`() throws {
        var peer = try RecordPeer()
        try peer.send([7], as: .data)
        peer.sent.writeImmutableBuffer(peer.sent)
        _ = peer.deliver()
        #expect(Array(buffer: peer.accepted) == [7])
        #expect(try peer.nextAnswer() == [21, 2, RecordAlert.badRecordMAC.rawValue])
    }

    @Test func `a record that is too long is refused by its header`() throws {
        var peer = try RecordPeer()
        peer.sent.writeBytes([23, 3, 3, 0x40, 18])
        _ = peer.deliver()
        #expect(try peer.nextAnswer() == [21, 2, RecordAlert.recordOverflow.rawValue])
    }

    @Test func `a key update may arrive in pieces, and many requests get one answer`() throws {
        var peer = try RecordPeer()
        for _ in 0..<3 {
            for byte: UInt8 in [24, 0, 0, 1, 1] { try peer.send([byte], as: .handshake) }
            try peer.writing.update()
        }
        #expect(peer.deliver() == .wantsInput)
        try expectUpdate(&peer)
    }

    @Test func `the key is replaced before it has protected too many records`() throws {
        var peer = try RecordPeer(sequence: RecordLayer.recordsPerKeyMax - 1)
        try peer.answer([1])
        #expect(try peer.nextAnswer() == [23, 1])
        try expectUpdate(&peer)
    }

    private func expectUpdate(_ peer: inout RecordPeer) throws {
        try peer.answer([2])
        #expect(try peer.nextAnswer() == [22, 24, 0, 0, 1, 0])
        try peer.reading.update()
        #expect(try peer.nextAnswer() == [23, 2])
    }
}
