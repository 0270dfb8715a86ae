import Testing

@testable import Gateway

@Suite struct HandshakeTests {
    @Test func `the accept key is the RFC's`() {
        #expect(HandshakeKey.accept("dGhlIHNhbXBsZSBub25jZQ==") == "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=")
    }

    @Test(arguments: [
        ("dGhlIHNhbXBsZSBub25jZQ==", true), ("dGhlIHNhbXBsZSBub25jZQ=", false), ("", false),
        ("dGhlIHNhbXBsZSBub25jZQ__", false), ("dGhlIHNhbXBsZSBub25jZ===", false),
        ("dGhlIHNhbXBsZSBub25jZQ== ", false),
    ])
    func `a key is 16 bytes in base64`(key: String, isValid: Bool) {
        #expect(HandshakeKey.isValid(key) == isValid)
    }
}
