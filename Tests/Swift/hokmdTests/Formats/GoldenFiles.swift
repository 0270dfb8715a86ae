import Core
import NIOCore
import TestSupport
import Testing

@testable import Gossip
@testable import Keys
@testable import Link
@testable import Platform

/// What the nodes of one release sent and stored, as `Tests/System/Upgrade/record` wrote it.
struct GoldenFiles: Sendable, CustomTestStringConvertible {
    static let all = ["0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0"].map(GoldenFiles.init)
    /// The only release whose running nodes are supported. The others have only stored formats.
    static let previous = all[all.count - 1]

    let release: String

    var storesRooms: Bool { !["0.1.0", "0.2.0"].contains(release) }

    var testDescription: String { release }

    func keyring() throws -> Keyring { try Keyring(file: text(of: "cluster.key")) }

    func entries(of name: String) throws -> [(node: String, bytes: [UInt8])] {
        let lines = try text(of: name).split(separator: "\n").map { $0.split(separator: " ") }
        try #require(!lines.isEmpty)
        return lines.map { words in
            let digits = words[1].compactMap(\.hexDigitValue)
            let places = stride(from: 0, to: digits.count, by: 2)
            return (String(words[0]), places.map { UInt8(digits[$0] << 4 | digits[$0 + 1]) })
        }
    }

    /// The payloads of the frames of one type. There must be at least one.
    func payloads(_ type: FrameType) throws -> [(node: String, bytes: [UInt8])] {
        let frames = try entries(of: "frames").filter { $0.bytes[4] == type.rawValue }
        try #require(!frames.isEmpty)
        return frames.map { node, bytes in
            let payload = Array(bytes[LinkFrame.headerBytes...])
            var frame = ByteBuffer()
            LinkFrame.append(type, payload.span.bytes, to: &frame)
            #expect(Array(frame.readableBytesView) == bytes)
            return (node, payload)
        }
    }

    /// The parts of all batches of one type. Encoding a batch again must give the same bytes.
    func batched<Part: BatchedFrame & Equatable>(_ type: FrameType) throws -> [Part] {
        try payloads(type).flatMap { _, bytes in
            let batch = try FrameBatch<Part>(decoding: bytes.span.bytes)
            let again = try #require(FrameBatch.encode(batch.frames, view: batch.view).first)
            let decoded = try FrameBatch<Part>(decoding: again.span.bytes)
            #expect(decoded.frames == batch.frames)
            #expect(again == bytes)
            return batch.frames
        }
    }

    private func text(of name: String) throws -> String {
        let bytes = try File.read(
            "\(Checkout.fixtures)/Formats/\(release)/\(name)", bytesMax: 1 << 18)
        return String(decoding: bytes, as: UTF8.self)
    }
}
