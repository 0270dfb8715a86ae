import FaultInjection
import Gateway
import Glibc
import NIOCore
import Testing

/// The seed of a random test. `SEED=n` replays a run; otherwise each run gets a new seed. Put it
/// into the failure's comment.
func testSeed() -> UInt64 {
    TestSeed.value
}

/// A WebSocket frame as a client sends it.
func frame(
    _ opcode: UInt8, _ payload: [UInt8] = [], isFinal: Bool = true, reserved: UInt8 = 0,
    key: [UInt8] = [0x37, 0xFA, 0x21, 0x3D], isMasked: Bool = true
) -> [UInt8] {
    var bytes = [(isFinal ? 0x80 : 0) | reserved << 4 | opcode]
    let mask: UInt8 = isMasked ? 0x80 : 0
    switch payload.count {
    case ..<126: bytes.append(mask | UInt8(payload.count))
    case ..<65_536: bytes += [mask | 126] + bigEndian(UInt16(payload.count))
    default: bytes += [mask | 127] + bigEndian(UInt64(payload.count))
    }
    guard isMasked else { return bytes + payload }
    // A plain loop, since some payloads have a mebibyte: a closure for each byte is slow in a debug
    // build.
    var masked = payload
    for index in masked.indices { masked[index] ^= key[index & 3] }
    return bytes + key + masked
}

func textFrame(_ text: String, isFinal: Bool = true) -> [UInt8] {
    frame(0x1, Array(text.utf8), isFinal: isFinal)
}

func closeFrame(_ code: UInt16, _ reason: String = "") -> [UInt8] {
    frame(0x8, bigEndian(code) + Array(reason.utf8))
}

func bigEndian(_ value: some FixedWidthInteger) -> [UInt8] {
    withUnsafeBytes(of: value.bigEndian) { Array($0) }
}

/// The frames that a parser found in some bytes, each with its payload.
struct Transcript: Equatable, CustomStringConvertible {
    struct Line: Equatable {
        var frame: WebSocketFrame
        var payload: [UInt8]
    }
    var lines: [Line] = []

    var frames: [WebSocketFrame] { lines.map(\.frame) }
    var description: String {
        lines.map { "\($0.frame) \(String(decoding: $0.payload, as: UTF8.self).prefix(40))" }
            .joined(separator: ", ")
    }

    /// Parses the pieces one after the other.
    init(_ pieces: [ArraySlice<UInt8>], messageBytesMax: Int = 4096, binary: Bool = true) {
        var parser = FrameParser(.init(messageBytesMax: messageBytesMax, binary: binary))
        for piece in pieces {
            // Each piece gets its own array, so that a read beyond its end does not find the next
            // piece.
            let bytes = Array(piece)
            var index = 0
            while let frame = parser.next(bytes.span.bytes, from: &index) {
                lines.append(Line(frame: frame, payload: parser.payload.array))
            }
            if index != bytes.count { Issue.record("bytes were left over") }
        }
    }

    init(_ bytes: [UInt8], messageBytesMax: Int = 4096, binary: Bool = true) {
        self.init([bytes[...]], messageBytesMax: messageBytesMax, binary: binary)
    }
}

extension RawSpan {
    var array: [UInt8] { withUnsafeBytes { Array($0) } }
}
