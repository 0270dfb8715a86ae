import Core
import Gossip
import NIOCore
import Testing

@testable import Link

@Suite struct FrameTests {
    private static let texts = ["", "a", "seven", String(repeating: "long", count: 5_000), "end"]

    private func stream() -> ByteBuffer {
        var bytes = ByteBuffer()
        for (index, text) in Self.texts.enumerated() {
            let type = FrameType(rawValue: UInt8(16 + index))
            if index.isMultiple(of: 2) {
                LinkFrame.append(type, ByteBuffer(string: text), to: &bytes)
            } else {
                LinkFrame.append(type, text.utf8Span.span.bytes, to: &bytes)
            }
        }
        return bytes
    }

    @Test(arguments: [1, 2, 3, 4, 5, 6, 7, 100, 4_096, 1 << 20])
    func `frames come out as they went in, however they are cut`(partBytes: Int) throws {
        var reader = FrameReader(payloadBytesMax: 20_000)
        var bytes = stream()
        var texts: [String] = []
        while bytes.readableBytes > 0 {
            let part = bytes.readSlice(length: min(partBytes, bytes.readableBytes)) ?? ByteBuffer()
            for (type, text) in try reader.frames(in: part) {
                #expect(Int(type.rawValue) == 16 + texts.count)
                texts.append(text)
            }
        }
        #expect(texts == Self.texts)
        #expect(reader.partial.isEmpty)
    }

    @Test func `a partial frame is copied out of the receive buffer`() throws {
        var reader = FrameReader(payloadBytesMax: 100)
        var shared = ByteBuffer()
        LinkFrame.append(.firstFree, ByteBuffer(string: "hello"), to: &shared)
        #expect(try reader.frames(in: shared.getSlice(at: 0, length: 7) ?? ByteBuffer()).isEmpty)
        let rest = ByteBuffer(buffer: shared.getSlice(at: 7, length: 3) ?? ByteBuffer())
        shared.clear()
        shared.writeRepeatingByte(0, count: 10)
        #expect(try reader.frames(in: rest).map(\.text) == ["hello"])
    }

    @Test func `a frame above the limit is refused by its length alone`() {
        var reader = FrameReader(payloadBytesMax: 1_000)
        #expect(throws: FrameReader.TooLong(bytes: 1_001)) {
            _ = try reader.frames(in: ByteBuffer(bytes: [0xE9, 3, 0, 0, 16]))
        }
    }

    @Test func `a hello is read as it was written, and later fields are skipped`() throws {
        let hello = Hello(
            protocols: ProtocolRange(2...5), cluster: "c", name: "s1", instance: 7, view: 9,
            purpose: .gateway, loop: 3)
        var writer = WireWriter()
        hello.encode(into: &writer)
        writer.text("a field of the future")
        var reader = WireReader(writer.bytes.span.bytes)
        #expect(try Hello(from: &reader) == hello)
        #expect(hello.node == NodeID(name: "s1"))
    }

    @Test func `a truncated or foreign hello is refused`() throws {
        var writer = WireWriter()
        Hello(cluster: "c", name: "s1", instance: 7).encode(into: &writer)
        // The hellos of earlier releases end before the padding, or before the capabilities.
        var capabilities = WireWriter()
        capabilities.varint(Capabilities.ours.rawValue)
        let earlier = [32, writer.bytes.count - capabilities.bytes.count]
        for count in writer.bytes.indices where !earlier.contains(count) {
            let part = Array(writer.bytes.prefix(count))
            #expect(throws: WireError.self) {
                var reader = WireReader(part.span.bytes)
                _ = try Hello(from: &reader)
            }
        }
        var other = writer.bytes
        other[0] ^= 1
        #expect(throws: WireError.badValue) {
            var reader = WireReader(other.span.bytes)
            _ = try Hello(from: &reader)
        }
    }

    @Test(
        arguments: [
            (1...1, 1...1, 1), (1...3, 2...5, 3), (2...5, 1...3, 3), (4...4, 1...9, 4),
            (1...2, 3...4, nil), (3...4, 1...2, nil),
        ] as [(ClosedRange<UInt16>, ClosedRange<UInt16>, UInt16?)])
    func `the newest version that both speak is taken`(
        one: ClosedRange<UInt16>, other: ClosedRange<UInt16>, common: UInt16?
    ) {
        #expect(ProtocolRange(one).common(with: ProtocolRange(other)) == common)
    }
}

extension FrameReader {
    fileprivate mutating func frames(in part: ByteBuffer) throws -> [(FrameType, text: String)] {
        var frames: [(FrameType, text: String)] = []
        try part.withUnsafeReadableBytes { bytes in
            try read(bytes) { type, payload in
                frames.append(
                    (type, payload.withUnsafeBytes { String(decoding: $0, as: UTF8.self) }))
            }
        }
        return frames
    }
}
