import JSON
import Testing
import Text

@Suite struct WrittenJSONTests {
    @Test(arguments: [
        ("\u{FEFF}{\"حکم\": 1,\r\n}", "1:10: not JSON: a trailing comma"),
        ("{\r  // note\r}", "2:3: not JSON: comments"),
        ("{'a': 1}", "1:2: not JSON: strings need straight"),
        ("[“a”]", "1:2: not JSON: strings need straight"),
        ("{a: 1}", "1:2: not JSON: expected a key"),
        ("{\"a\": True}", "1:7: not JSON: expected a value"),
        ("{\"a\": 1\n \"b\": 2}", "2:2: not JSON: expected a comma"),
        ("[\u{A0}]", "1:2: not JSON: a non-breaking space"),
        ("[\"a\n]", "1:4: not JSON: a string has no closing quote"),
        (#"["C:\a"]"#, "1:5: not JSON: an escape"),
        ("[01]", "1:3: not JSON: a number"),
        ("{}}", "1:3: not JSON: more text"),
        ("[\n", "2:1: not JSON: the text ends"),
        ("", "1:1: not JSON: the text is empty"),
    ])
    func `an error names line, column and cause`(text: String, expected: String) {
        let error = #expect(throws: TextError.self) { try JSONValue(written: Array(text.utf8)) }
        #expect(error?.description.hasPrefix(expected) == true, "\(String(describing: error))")
    }

    @Test func `any changed byte gives a value or an error that quotes nothing`() {
        let text = Array(#"{"k": ["secret\u00e9é", -1.5e3, true, {}]}"#.utf8)
        for index in text.indices {
            for byte in UInt8.min...UInt8.max {
                var changed = text
                changed[index] = byte
                do { _ = try JSONValue(written: changed) } catch {
                    #expect(!error.sentence.contains("secr"))
                }
            }
        }
    }

    @Test func `a small part of a large text is read, and a large part is refused`() throws {
        let long = String(repeating: "x", count: JSONScanner.partBytesMax)
        let text = Array(#"{"a":1,"a":[2],"b":"\#(long)"}"#.utf8)
        func part(_ name: StaticString) throws -> JSONValue? {
            let scanner = try JSONScanner(text.span.bytes)
            return try scanner.part(name)
        }
        #expect(try part("a") == [2])
        #expect(try part("c") == .none)
        #expect(throws: JSONError.outOfRange(at: 19)) { try part("b") }
    }
}
