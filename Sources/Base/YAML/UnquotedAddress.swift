/// Allows IPv6 addresses without quotation marks, as in `players: [::1]:80` and `join: [[::1]:80,
/// ::2]`.
///
/// YAML reads a bracket as the start of a list, and a leading colon within a list as the end of a
/// key. Therefore these characters are replaced by private-use ones before libyaml parses the text,
/// and restored in each value. Column numbers do not change, and every file that is valid without
/// this keeps its meaning.
enum UnquotedAddress {
    /// The replacements: private-use characters of plane 16, which libyaml allows in plain text.
    private static let masks: [(character: Unicode.Scalar, mask: Unicode.Scalar)] = [
        ("[", "\u{10FFFB}"), ("]", "\u{10FFFC}"), (":", "\u{10FFFD}"),
    ]

    /// Returns the text with replaced characters, or `nil` if there is nothing to replace.
    static func masked(_ text: [UInt8]) -> [UInt8]? {
        var places: [Int] = []
        for index in text.indices where index > (places.last ?? -1) {
            if text[index] == UInt8(ascii: "["), let end = end(of: text, from: index + 1) {
                places += [index, end]
            } else if text[index] == UInt8(ascii: ":"), isLeadingColon(index, of: text) {
                places.append(index)
            }
        }
        guard !places.isEmpty else { return nil }
        var masked: [UInt8] = []
        var copied = 0
        for place in places {
            masked += text[copied..<place]
            masked += Array(String(mask(of: Unicode.Scalar(text[place]))).utf8)
            copied = place + 1
        }
        return masked + text[copied...]
    }

    static func restored(_ text: String) -> String {
        var restored = String.UnicodeScalarView()
        for scalar in text.unicodeScalars {
            restored.append(masks.first { $0.mask == scalar }?.character ?? scalar)
        }
        return String(restored)
    }

    private static func mask(of character: Unicode.Scalar) -> Unicode.Scalar {
        masks.first { $0.character == character }?.mask ?? character
    }

    /// Returns the index of the closing bracket if `start` is the beginning of an IPv6 address in
    /// brackets that is followed by `:` and a digit.
    private static func end(of text: [UInt8], from start: Int) -> Int? {
        let end = text[start...].firstIndex { !isAddressByte($0) } ?? text.endIndex
        guard end + 2 < text.endIndex, text[end] == UInt8(ascii: "]"),
            text[end + 1] == UInt8(ascii: ":"), (0x30...0x39).contains(text[end + 2]),
            text[start..<end].count(where: { $0 == UInt8(ascii: ":") }) >= 2
        else { return nil }
        return end
    }

    /// Whether an address such as `::1` or `::/0` begins at this index.
    private static func isLeadingColon(_ index: Int, of text: [UInt8]) -> Bool {
        guard index > 0, index + 2 < text.endIndex, " [,".utf8.contains(text[index - 1]) else {
            return false
        }
        let next = text[index + 2]
        return text[index + 1] == UInt8(ascii: ":")
            && (next == UInt8(ascii: "/") || next != UInt8(ascii: ":") && isAddressByte(next))
    }

    /// Whether the byte can be part of an IPv6 address with a zone (RFC 4007, section 11).
    private static func isAddressByte(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "0")...UInt8(ascii: ":"), UInt8(ascii: "a")...UInt8(ascii: "z"),
            UInt8(ascii: "A")...UInt8(ascii: "Z"):
            true
        default: ".%-_".utf8.contains(byte)
        }
    }
}
