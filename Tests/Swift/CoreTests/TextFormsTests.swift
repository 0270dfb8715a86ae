import Core
import Testing

@Suite struct TextFormsTests {
    @Test func `base64 has two forms, and neither has letters beyond ASCII`() {
        let bytes: [UInt8] = [0xFB, 0xFF]
        #expect(Base64.encode(bytes) == "+/8=" && Base64URL.encode(bytes) == "-_8")
        #expect(Base64.decode("+/8=") == bytes && Base64URL.decode("-_8") == bytes)
        #expect(Base64.decode("+/8") == nil && Base64URL.decode("-_8=") == nil)
        #expect(["+/8", "-_8="].map(Base64.decodeAnyForm) == [bytes, bytes])
        #expect(Base64.decode("AAé") == nil && Base64URL.decode("AAé") == nil)
        #expect(Base64.encode([]) == "" && Base64.decode("") == [])
    }

    @Test func `hexadecimal text has two digits for each byte`() {
        #expect(([0, 10, 255] as [UInt8]).hexText == "000aff")
        #expect(UInt32(0xAB).hexText == "000000ab")
        #expect([UInt8](hexText: "000aFF") == [0, 10, 255])
        #expect([UInt8](hexText: "") == [])
    }

    @Test(arguments: ["0", "0g", "+1", " 00 ", "é", "１２"])
    func `other text is not read as hexadecimal`(text: String) {
        #expect([UInt8](hexText: text) == nil)
    }

    @Test func `times are written as RFC 3339 requires, before 1970 and after 2262 too`() {
        #expect(RFC3339.text(nanoseconds: -1) == "1969-12-31T23:59:59.999Z")
        #expect(RFC3339.text(milliseconds: 253_402_300_799_000) == "9999-12-31T23:59:59.000Z")
        #expect(RFC3339.text(milliseconds: 0, omitsZeroFraction: true) == "1970-01-01T00:00:00Z")
        #expect(RFC3339.text(milliseconds: 5, omitsZeroFraction: true).hasSuffix(":00.005Z"))
    }

    @Test func `an HTTP date has the form of RFC 9110`() {
        #expect(HTTPDate.text(seconds: 784_111_777) == "Sun, 06 Nov 1994 08:49:37 GMT")
        #expect(HTTPDate.text(seconds: 1_709_164_800) == "Thu, 29 Feb 2024 00:00:00 GMT")
    }
}
