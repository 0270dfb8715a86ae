import Testing
import YAML

/// Files as editors save them and as people type them.
@Suite struct WrittenYAMLTests {
    private func bytes(utf16 text: String) -> [UInt8] {
        ("\u{FEFF}" + text).utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
    }

    @Test func `a file in UTF-16 has the same values and places`() throws {
        let text = "a: 1\r\nb:\r\n  - حکم\r\n"
        let root = try #require(try YAMLNode.parse(bytes(utf16: text).span, file: "f"))
        #expect(root == (try YAMLNode.parse(text, file: "f")))
        #expect(try root["b"]?.sequence()[0].mark.description == "f:3:5")
    }

    @Test func `an older encoding is named as the cause`() {
        let text = Array("# caf".utf8) + [0xE9] + Array("\na: 1\n".utf8)
        let error = #expect(throws: YAMLError.self) { try YAMLNode.parse(text.span, file: "f") }
        #expect(error?.description.hasPrefix("f:1:6: the text is not UTF-8;") == true)
    }

    @Test(arguments: [
        ("mode:\u{A0}all\n# c\ncluster: hokm\n", "f:1:6: a non-breaking space (U+00A0)"),
        ("mode:\u{A0}all", "f:1:6: a non-breaking space (U+00A0)"),
        ("a:\n\u{A0}\u{A0}b: 1\n", "f:2:2: a non-breaking space (U+00A0)"),
        ("mode\u{A0}: all", "f:1:5: a non-breaking space (U+00A0)"),
        ("mode: all\u{200B}\nloops: 1", "f:1:10: an invisible character of no width (U+200B)"),
        ("a: 1\n\u{FEFF}b: 2", "f:2:1: an invisible character of no width (U+FEFF)"),
        ("- \u{3000}a", "f:1:3: an unusual space (U+3000)"),
    ])
    func `a space that YAML does not know is named where it stands`(
        text: String, expected: String
    ) {
        #expect(problem(text)?.hasPrefix(expected) == true, "\(problem(text) ?? "accepted")")
    }

    @Test func `an unusual space in a comment, in quotation marks or between words is no mistake`()
        throws
    {
        let text = "# a\u{A0}: b\u{A0}\na: 'b\u{A0}' #\u{A0}c\nd: می\u{200C}رود e\u{A0}f\n"
        let root = try #require(try YAMLNode.parse(text, file: "f"))
        #expect(try root["a"]?.string() == "b\u{A0}")
        #expect(try root["d"]?.string() == "می\u{200C}رود e\u{A0}f")
        // Another mistake keeps its own reason.
        #expect(problem(text + "g: h: i")?.contains("mapping values are not allowed") == true)
    }

    @Test(arguments: [
        ("v: [::1]:80", ["[::1]:80"]), ("v: [fe80::1%eth0]:0 # c", ["[fe80::1%eth0]:0"]),
        ("v: [[::1]:80, a:1, '[::2]:3']", ["[::1]:80", "a:1", "[::2]:3"]),
        ("v:\n- [2001:db8::1]:7946\n- b:2", ["[2001:db8::1]:7946", "b:2"]),
    ])
    func `an IPv6 address with its port needs no quotation marks`(
        text: String, expected: [String]
    ) throws {
        let value = try #require(try YAMLNode.parse(text, file: "f")?["v"])
        let nodes = (try? value.sequence()) ?? [value]
        #expect(try nodes.map { try $0.string() } == expected)
    }

    @Test func `lists of addresses without ports stay lists`() throws {
        let text = "v: [::1, ::/0,2001:db8::/32]\nw: [::1]\nx: {y: ::ffff:10.0.0.1}\nz: ::1"
        let root = try #require(try YAMLNode.parse(text, file: "f"))
        #expect(
            try root["v"]?.sequence().map { try $0.string() } == ["::1", "::/0", "2001:db8::/32"])
        #expect(try root["w"]?.sequence().map { try $0.string() } == ["::1"])
        #expect(try root["x"]?["y"]?.string() == "::ffff:10.0.0.1")
        #expect(try root["z"]?.string() == "::1")
    }
}
