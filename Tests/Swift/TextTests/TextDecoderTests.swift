import Core
import FaultInjection
import Glibc
import Testing
import Text

@Suite struct TextDecoderTests {
    private static let sample = "mode: all\r\nname: حکم ♠ 😀\rend\n"
    private static let plain = Array("mode: all\nname: حکم ♠ 😀\nend\n".utf8)

    private static func utf16(_ text: String, isBigEndian: Bool) -> [UInt8] {
        text.utf16.flatMap { unit in
            let pair = [UInt8(unit >> 8), UInt8(unit & 0xFF)]
            return isBigEndian ? pair : pair.reversed()
        }
    }

    private func problem(_ bytes: [UInt8]) -> String? {
        do throws(TextError) {
            _ = try TextDecoder.decode(bytes)
            return nil
        } catch { return error.description }
    }

    @Test func `UTF-8 is read with and without a mark, and UTF-16 with one`() throws {
        let marked = "\u{FEFF}" + Self.sample
        for bytes in [
            Array(Self.sample.utf8), Array(marked.utf8), Self.utf16(marked, isBigEndian: false),
            Self.utf16(marked, isBigEndian: true),
        ] {
            #expect(try TextDecoder.decode(bytes) == Self.plain)
        }
    }

    @Test(arguments: [[], [0xEF, 0xBB, 0xBF], [0xFF, 0xFE]] as [[UInt8]])
    func `a file without characters is empty`(bytes: [UInt8]) throws {
        #expect(try TextDecoder.decode(bytes) == [])
    }

    @Test(
        arguments: [
            // é and ش in Windows-1252 and Windows-1256, after text in UTF-8.
            (Array("a: b\r\nحکم ".utf8) + [0xE9, 0x20], "2:5"), ([0x61, 0x0D, 0xD4], "2:1"),
            // UTF-32 in both orders, and UTF-16 without a mark.
            ([0xFF, 0xFE, 0, 0, 0x61, 0, 0, 0], "1:1"), ([0, 0, 0xFE, 0xFF, 0, 0, 0, 0x61], "1:1"),
            ([0x61, 0, 0x0A, 0], "1:2"), ([0, 0x61, 0, 0x0A], "1:1"),
            // UTF-16 with half a pair, and with half a unit.
            ([0xFF, 0xFE, 0x0A, 0, 0x00, 0xD8, 0x61, 0], "2:1"), ([0xFE, 0xFF, 0, 0x61, 0], "1:2"),
        ] as [([UInt8], String)])
    func `invalid text is refused with position and cause`(bytes: [UInt8], place: String) {
        #expect(problem(bytes) == "\(place): the text is not UTF-8; save it as UTF-8")
    }

    @Test func `any text comes out the same from each encoding`() throws {
        let seed = TestSeed.value
        var generator = SplitMix64(seed: seed)
        let letters: [Unicode.Scalar] = ["a", " ", "\n", "\r", "é", "ک", "♠", "😀", "\u{A0}", "7"]
        for _ in 0..<2000 {
            var scalars = String.UnicodeScalarView("x".unicodeScalars)
            for _ in 0..<Int.random(in: 0...20, using: &generator) {
                scalars.append(letters.randomElement(using: &generator) ?? "a")
            }
            let text = String(scalars)
            let decoded = try TextDecoder.decode(Array(text.utf8))
            #expect(!decoded.contains(UInt8(ascii: "\r")), "SEED=\(seed)")
            for isBigEndian in [false, true] {
                let bytes = Self.utf16("\u{FEFF}" + text, isBigEndian: isBigEndian)
                #expect(try TextDecoder.decode(bytes) == decoded, "SEED=\(seed)")
            }
            // Any bytes are read or refused.
            let noise = (0..<Int.random(in: 0...9, using: &generator)).map { _ in
                UInt8.random(in: 0 ... .max, using: &generator)
            }
            if let read = try? TextDecoder.decode(noise) {
                #expect(String(validating: read, as: UTF8.self) != nil, "SEED=\(seed) \(noise)")
            }
        }
    }

    @Test(
        arguments: [
            ("\u{A0}", "a non-breaking space (U+00A0)"), ("\u{3000}", "an unusual space (U+3000)"),
            ("\u{200B}", "an invisible character of no width (U+200B)"),
            ("\u{202E}", "an invisible mark for the direction of writing (U+202E)"),
        ] as [(Unicode.Scalar, String)])
    func `an invisible character has a name`(scalar: Unicode.Scalar, name: String) {
        #expect(InvisibleCharacter(scalar)?.description == name)
    }

    @Test func `letters, plain spaces and line ends are not invisible`() {
        #expect("a é ک♠\t\n".unicodeScalars.allSatisfy { InvisibleCharacter($0) == nil })
    }
}
