/// Decodes the text files that people write: configuration, policies, load traces, keys and tokens.
///
/// A file is UTF-8, unless it begins with the byte-order mark of UTF-16. Its lines may end with LF, CR LF or
/// CR. Every parser of this program reads UTF-8 with LF.
package enum TextDecoder {
    /// The text as UTF-8 without a byte-order mark, each line ended by LF.
    ///
    /// - Parameter wipe: receives the part that was decoded before an error, which may be secret.
    package static func decode(_ bytes: [UInt8], wipe: (inout [UInt8]) -> Void = { _ in })
        throws(TextError) -> [UInt8]
    {
        var text: [UInt8] = []
        // The most that UTF-16 can need, so that the array never moves and leaves a copy behind.
        text.reserveCapacity(bytes.count / 2 * 3 + 1)
        var previous: UInt8 = 0
        let isValid = transcodeToUTF8(bytes) { byte in
            if byte != lineFeed || previous != carriageReturn {
                text.append(byte == carriageReturn ? lineFeed : byte)
            }
            previous = byte
        }
        // No text has a NUL character, but UTF-32 and UTF-16 without its mark decode to some.
        let valid = text.prefix { $0 != 0 }.count
        guard isValid, valid == text.count else {
            let error = TextError(
                after: text[..<valid], reason: "the text is not UTF-8; save it as UTF-8")
            wipe(&text)
            throw error
        }
        return text
    }

    /// Returns false if it has stopped at an invalid character.
    private static func transcodeToUTF8(_ bytes: [UInt8], into output: (UInt8) -> Void) -> Bool {
        let isBigEndian = bytes.starts(with: [0xFE, 0xFF])
        guard isBigEndian || bytes.starts(with: [0xFF, 0xFE]) else {
            let units = bytes.dropFirst(bytes.starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0)
            return !transcode(
                units.makeIterator(), from: UTF8.self, to: UTF8.self, stoppingOnError: true,
                into: output)
        }
        let units = stride(from: 2, to: bytes.count - 1, by: 2).lazy.map { index -> UInt16 in
            let unit = UInt16(bytes[index]) << 8 | UInt16(bytes[index + 1])
            return isBigEndian ? unit : unit.byteSwapped
        }
        let isDamaged = transcode(
            units.makeIterator(), from: UTF16.self, to: UTF8.self, stoppingOnError: true,
            into: output)
        return !isDamaged && bytes.count.isMultiple(of: 2)
    }
}

private let carriageReturn = UInt8(ascii: "\r")
private let lineFeed = UInt8(ascii: "\n")
