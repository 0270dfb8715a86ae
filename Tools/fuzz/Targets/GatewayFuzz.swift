import Gateway
import JSON

enum WebSocketFuzz {
    /// The first byte decides where the rest is cut into pieces. The frames must not depend on
    /// that.
    static func parse(_ bytes: [UInt8]) {
        guard let first = bytes.first else { return }
        let rest = Array(bytes.dropFirst())
        let whole = frames(rest, pieces: rest.count)
        precondition(frames(rest, pieces: Int(first) + 1) == whole, "a cut changes the frames")
        precondition(frames(rest, pieces: 1) == whole, "a cut changes the frames")
    }

    private static func frames(_ bytes: [UInt8], pieces size: Int) -> [WebSocketFrame] {
        var parser = FrameParser(
            FrameParser.Acceptance(messageBytesMax: 200, binary: bytes.count.isMultiple(of: 2)))
        var frames: [WebSocketFrame] = []
        var start = 0
        while start < bytes.count {
            let piece = Array(bytes[start..<min(start + size, bytes.count)])
            start += piece.count
            var index = 0
            while let frame = parser.next(piece.span.bytes, from: &index) {
                frames.append(frame)
                precondition(parser.payload.byteCount <= 200, "a message exceeds its limit")
            }
        }
        return frames
    }
}

enum OriginFuzz {
    /// An origin must be equal after it was written in the form that browsers use and read again.
    static func parse(_ bytes: [UInt8]) {
        guard let origin = WebOrigin(String(decoding: bytes, as: UTF8.self)) else { return }
        let text = origin.description
        precondition(text.utf8.allSatisfy { $0 < 0x80 }, "an origin must be ASCII")
        precondition(WebOrigin(text) == origin, "an origin is not what it was written from")
    }
}

enum JSONFuzz {
    static func scan(_ bytes: [UInt8]) {
        guard var scanner = try? JSONScanner(bytes.span.bytes) else { return }
        value(&scanner)
    }

    /// Reads the whole value, as every type that it might have.
    private static func value(_ scanner: inout JSONScanner) {
        switch scanner.kind {
        case .object:
            guard (try? scanner.enterObject()) != nil else { return }
            while scanner.nextMember() {
                _ = scanner.key()
                _ = scanner.key(is: "seat")
                value(&scanner)
            }
        case .array:
            guard (try? scanner.enterArray()) != nil else { return }
            while scanner.nextElement() { value(&scanner) }
        case .string:
            if (try? scanner.int()) != nil { preconditionFailure("a string is no number") }
            _ = try? scanner.string()
        case .number:
            if (try? scanner.int()) == nil, (try? scanner.double()) == nil { scanner.skip() }
        case .bool: _ = try? scanner.bool()
        case .null: _ = scanner.null()
        case nil: break
        }
    }
}
