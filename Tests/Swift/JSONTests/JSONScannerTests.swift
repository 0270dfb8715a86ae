import Testing

@testable import JSON

@Suite struct JSONScannerTests {
    @Test func `members come in order, and unread values are skipped`() throws {
        let bytes = Array(
            #" { "type" : "play", "x": {"type":[1,"}",{}]}, "id": 7 ,"none":null, "ok":true} "#.utf8
        )
        var scanner = try JSONScanner(bytes.span.bytes)
        var (keys, id, ok, isPlay, isNull) = ([String](), Int64(0), false, false, false)
        try scanner.enterObject()
        while scanner.nextMember() {
            keys.append(scanner.key())
            if scanner.key(is: "type") { isPlay = try scanner.string() == "play" }
            if scanner.key(is: "id") { id = try scanner.int() }
            if scanner.key(is: "none") { isNull = scanner.null() }
            if scanner.key(is: "ok") { ok = try scanner.bool() }
        }
        #expect(keys == ["type", "x", "id", "none", "ok"])
        let after = scanner.kind
        #expect(isPlay && id == 7 && isNull && ok && after == nil)
    }

    @Test func `nested objects and arrays are read to their end`() throws {
        let bytes = Array(#"{"a":{"b":[10,[],{"c":20},30],"d":{}},"e":40}"#.utf8)
        var scanner = try JSONScanner(bytes.span.bytes)
        var numbers: [Int64] = []
        try scanner.enterObject()
        while scanner.nextMember() {
            guard scanner.kind == .object else {
                numbers.append(try scanner.int())
                continue
            }
            try scanner.enterObject()
            while scanner.nextMember() {
                if scanner.key(is: "b") {
                    try scanner.enterArray()
                    while scanner.nextElement() {
                        if scanner.kind == .number { numbers.append(try scanner.int()) }
                    }
                }
            }
        }
        #expect(numbers == [10, 30, 40])
    }

    @Test func `keys and texts are compared after decoding their escapes`() throws {
        let bytes = Array(#"{"t\u0079pe":"\u0070lay\ud83c\udca1","typ":"","typed":"pla"}"#.utf8)
        var scanner = try JSONScanner(bytes.span.bytes)
        var found: [Bool] = []
        try scanner.enterObject()
        while scanner.nextMember() {
            found.append(scanner.key(is: "type"))
            found.append(scanner.key(is: "typ"))
            found.append(try scanner.string() == "play🂡")
        }
        #expect(found == [true, false, true, false, true, false, false, false, false])
    }

    @Test(
        arguments: [
            ("0", 0), ("-0", 0), ("42", 42), ("9223372036854775807", .max),
            ("-9223372036854775808", .min), ("1.0", 1), ("-0.00", 0), ("1e2", 100), ("1.5E+1", 15),
            ("-1200e-2", -12), ("0.07e2", 7), ("10.0e-1", 1), ("0e999999999999999999999", 0),
            ("0e-99", 0), ("9007199254740993.0", 9_007_199_254_740_993),
            ("9.223372036854775807e18", .max),
        ] as [(String, Int64)])
    func `an integer is read exactly`(text: String, value: Int64) throws {
        let bytes = Array(text.utf8)
        var scanner = try JSONScanner(bytes.span.bytes)
        #expect(try scanner.int() == value)
    }

    @Test(
        arguments: [
            ("1.5", .notAnInteger(at: 0)), ("15e-1", .notAnInteger(at: 0)),
            ("1.0000000000000000001", .notAnInteger(at: 0)), ("1e-999", .notAnInteger(at: 0)),
            ("1e19", .outOfRange(at: 0)), ("1e999", .outOfRange(at: 0)),
            ("99999999999999999999.5", .notAnInteger(at: 0)),
            ("9223372036854775808", .outOfRange(at: 0)),
            ("-9223372036854775809", .outOfRange(at: 0)),
            (" 99999999999999999999999999999", .outOfRange(at: 1)),
            ("\"1\"", .mismatch(expected: .number, found: .string, at: 0)),
            ("null", .mismatch(expected: .number, found: .null, at: 0)),
            ("[1]", .mismatch(expected: .number, found: .array, at: 0)),
            ("1 1", .syntax(.trailingBytes, at: 2)),
        ] as [(String, JSONError)])
    func `a fraction and an integer that is too large give different errors`(
        text: String, error: JSONError
    ) {
        #expect(refusal(of: text) { (scanner) throws(JSONError) in try scanner.int() } == error)
    }

    @Test func `a number outside of the range can still be read as another type`() throws {
        let bytes = Array("4".utf8)
        var scanner = try JSONScanner(bytes.span.bytes)
        var thrown: JSONError?
        do { _ = try scanner.int(in: 0...3) } catch { thrown = error }
        #expect(thrown == .outOfRange(at: 0))
        #expect(try scanner.int(in: 0...4) == 4)
    }

    @Test(arguments: [
        ("1.5", 1.5), ("-2e-3", -0.002), ("10", 10), ("2.2250738585072014e-308", 0x1p-1022),
    ])
    func `a number is read as the nearest double`(text: String, value: Double) throws {
        let bytes = Array(text.utf8)
        var scanner = try JSONScanner(bytes.span.bytes)
        #expect(try scanner.double() == value)
    }

    @Test func `a value of another type is refused with both types`() {
        #expect(
            refusal(of: "1e999") { (scanner) throws(JSONError) in try scanner.double() }
                == .outOfRange(at: 0))
        #expect(
            refusal(of: "1") { (scanner) throws(JSONError) in try scanner.string() }
                == .mismatch(expected: .string, found: .number, at: 0))
        #expect(
            refusal(of: "{}") { (scanner) throws(JSONError) in try scanner.bool() }
                == .mismatch(expected: .bool, found: .object, at: 0))
        #expect(
            refusal(of: "[]") { (scanner) throws(JSONError) in try scanner.enterObject() }
                == .mismatch(expected: .object, found: .array, at: 0))
        #expect(
            refusal(of: "true") { (scanner) throws(JSONError) in try scanner.enterArray() }
                == .mismatch(expected: .array, found: .bool, at: 0))
    }

    @Test(arguments: [
        #"\ud800"#, #"\udc00"#, #"\ud800\ud800"#, #"\ud800x"#, #"\ud800\n"#, #"\ud800\u0041"#,
        #"\udc00\ud800"#, #"\ud800\\udc00"#, #"🂡\ud83c\udca1\ud83c"#,
    ])
    func `a string with half a surrogate pair is refused, and the next value can be read`(
        half: String
    ) throws {
        let bytes = Array(#"{"\#(half)":["\#(half)","\#(half)"],"id":4}"#.utf8)
        var scanner = try JSONScanner(bytes.span.bytes)
        try scanner.enterObject()
        var id: Int64?
        while scanner.nextMember() {
            #expect(scanner.key().contains("\u{FFFD}") == !scanner.key(is: "id"))
            if scanner.key(is: "id") { id = try scanner.int() }
        }
        #expect(id == 4)
        let text = "\"\(half)\""
        #expect(
            refusal(of: text) { (scanner) throws(JSONError) in try scanner.string() }
                == .loneSurrogate(at: 0))
        let word = refusal(of: text) { (scanner) throws(JSONError) in try scanner.shortASCII() }
        #expect(word == nil)
    }

    @Test func `a short ASCII text is read as one integer, other texts are not`() throws {
        let bytes = Array(#"["AS","\u0041S","eight888","nine99999","é","A\u0000","",1]"#.utf8)
        var scanner = try JSONScanner(bytes.span.bytes)
        try scanner.enterArray()
        var words: [UInt64?] = []
        while scanner.nextElement(), scanner.kind == .string {
            words.append(try scanner.shortASCII())
        }
        #expect(
            words == [
                0x5341, 0x5341, 0x3838_3874_6867_6965, nil,
                nil, nil, 0,
            ])
    }
}
