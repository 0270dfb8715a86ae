/// Decodes the text files that people write: configuration, policies, load traces, keys and tokens.
///
/// Editors and spreadsheets save text as UTF-8 or as UTF-16 in either byte order, with or without a
/// byte-order mark, and end lines with LF, CR LF or CR. Every parser of this program reads UTF-8 with LF.
package enum TextDecoder {
    /// The text as UTF-8 without a byte-order mark, each line ended by LF.
    package static func decode(_ bytes: [UInt8]) throws(TextError) -> [UInt8] {
        try changed(bytes) ?? bytes
    }

    /// The decoded text in memory of its own, or nil where `bytes` need no change. With it a caller can
    /// wipe both copies of a secret.
    ///
    /// - Parameter wipe: receives the part that was decoded before an error.
    package static func changed(
        _ bytes: [UInt8], wipe: (inout [UInt8]) -> Void = { _ in }
    ) throws(TextError) -> [UInt8]? {
        switch Encoding(of: bytes) {
        case .utf8(let markBytes):
            try checkUTF8(bytes, markBytes: markBytes)
            guard markBytes > 0 || bytes.contains(carriageReturn) else { return nil }
            var writer = LineWriter(capacity: bytes.count)
            for byte in bytes[markBytes...] { writer.append(byte) }
            return writer.bytes
        case .utf16(let isBigEndian, let markBytes):
            return try utf8(ofUTF16: bytes[markBytes...], isBigEndian: isBigEndian, wipe: wipe)
        case .utf32:
            throw TextError(
                line: 1, column: 1, reason: "the file is saved as UTF-32; save it as UTF-8")
        }
    }

    /// How characters are stored. A text file has no NUL characters, so a zero among the first two bytes
    /// shows UTF-16 without a byte-order mark (YAML 1.2, section 5.2).
    private enum Encoding {
        case utf8(markBytes: Int)
        case utf16(isBigEndian: Bool, markBytes: Int)
        case utf32

        init(of bytes: [UInt8]) {
            if bytes.starts(with: [0xEF, 0xBB, 0xBF]) {
                self = .utf8(markBytes: 3)
            } else if bytes.starts(with: [0xFF, 0xFE, 0, 0])
                || bytes.starts(with: [0, 0, 0xFE, 0xFF])
            {
                self = .utf32
            } else if bytes.starts(with: [0xFF, 0xFE]) {
                self = .utf16(isBigEndian: false, markBytes: 2)
            } else if bytes.starts(with: [0xFE, 0xFF]) {
                self = .utf16(isBigEndian: true, markBytes: 2)
            } else if bytes.count >= 2, (bytes[0] == 0) != (bytes[1] == 0) {
                self = .utf16(isBigEndian: bytes[0] == 0, markBytes: 0)
            } else {
                self = .utf8(markBytes: 0)
            }
        }
    }

    private static func checkUTF8(_ bytes: [UInt8], markBytes: Int) throws(TextError) {
        let start: Int
        do throws(UTF8.ValidationError) {
            _ = try UTF8Span(validating: bytes.span)
            return
        } catch { start = error.byteOffsets.lowerBound }
        let value = String(bytes[start], radix: 16, uppercase: true)
        throw TextError(
            after: bytes[markBytes..<start],
            reason: "byte 0x\(value) is not UTF-8; the file is probably saved in an older encoding "
                + "such as Windows-1252: save it as UTF-8")
    }

    private static func utf8(
        ofUTF16 bytes: ArraySlice<UInt8>, isBigEndian: Bool, wipe: (inout [UInt8]) -> Void
    ) throws(TextError) -> [UInt8] {
        // Three bytes for each unit of two, so that the array never moves and leaves a copy behind.
        var writer = LineWriter(capacity: bytes.count / 2 * 3)
        var index = bytes.startIndex
        var units = UTF16UnitIterator(bytes: bytes, isBigEndian: isBigEndian)
        var decoder = UTF16()
        while true {
            switch decoder.decode(&units) {
            case .scalarValue(let scalar):
                for byte in UTF8.encode(scalar) ?? UTF8.encodedReplacementCharacter {
                    writer.append(byte)
                }
                index += 2 * UTF16.width(scalar)
            case .emptyInput where index == bytes.endIndex: return writer.bytes
            case .emptyInput, .error:
                defer { wipe(&writer.bytes) }
                throw TextError(
                    after: writer.bytes[...],
                    reason: "the file is UTF-16 and damaged here; save it again as UTF-8")
            }
        }
    }
}

private let carriageReturn = UInt8(ascii: "\r")
private let lineFeed = UInt8(ascii: "\n")

/// Collects text and turns CR LF and CR into LF.
private struct LineWriter {
    var bytes: [UInt8] = []
    private var endsWithReturn = false

    init(capacity: Int) { bytes.reserveCapacity(capacity) }

    mutating func append(_ byte: UInt8) {
        if byte != lineFeed || !endsWithReturn {
            bytes.append(byte == carriageReturn ? lineFeed : byte)
        }
        endsWithReturn = byte == carriageReturn
    }
}

/// The 16-bit units of UTF-16 text; a single byte at the end is no unit.
private struct UTF16UnitIterator: IteratorProtocol {
    var bytes: ArraySlice<UInt8>
    let isBigEndian: Bool

    mutating func next() -> UInt16? {
        guard bytes.count >= 2 else { return nil }
        let pair = (UInt16(bytes.removeFirst()), UInt16(bytes.removeFirst()))
        return isBigEndian ? pair.0 << 8 | pair.1 : pair.1 << 8 | pair.0
    }
}
