import Testing

@testable import Gateway

@Suite struct UnfinishedFramesTests {
    private static let acceptance = FrameParser.Acceptance(messageBytesMax: 1 << 17, binary: true)

    private struct Parsed: Equatable {
        var frame: WebSocketFrame
        var payload: [UInt8]
    }

    private func parse(_ bytes: [UInt8]) -> (frames: [Parsed], unfinished: [UInt8]) {
        var parser = FrameParser(Self.acceptance)
        var (index, frames) = (0, [Parsed]())
        while let frame = parser.next(bytes.span.bytes, from: &index) {
            frames.append(
                Parsed(frame: frame, payload: parser.payload.withUnsafeBytes { Array($0) }))
        }
        return (frames, parser.unfinishedFrames())
    }

    @Test func `a new parser continues a stream that was cut at any byte`() {
        let short = [
            frame(0x1, [0x61, 0xD8], isFinal: false), frame(0x9, Array(1...9)),
            frame(0x0, [0xB3, 0x62]), frame(0x2, Array(0...130)), textFrame(""),
            closeFrame(1000, "bye"),
        ].flatMap { $0 }
        let long = frame(0x2, Array(repeating: 7, count: 65_540))
        for (bytes, cuts) in [
            (short, Array(short.indices)), (long, Array(0...20) + [long.count - 1]),
        ] {
            let whole = parse(bytes).frames
            for cut in cuts {
                let (before, unfinished) = parse(Array(bytes[..<cut]))
                #expect(parse(unfinished).frames.isEmpty)
                #expect(before + parse(unfinished + bytes[cut...]).frames == whole, "cut at \(cut)")
            }
        }
    }
}
