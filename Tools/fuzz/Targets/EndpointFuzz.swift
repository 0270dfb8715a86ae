import HTTPClient

enum EndpointFuzz {
    /// An address goes into the head of requests, so it must have no space or line break. Its text
    /// must be read as the same address.
    static func parse(_ bytes: [UInt8]) {
        guard let endpoint = HTTPEndpoint(String(decoding: bytes, as: UTF8.self)) else { return }
        let text = endpoint.description
        precondition(text.utf8.allSatisfy { $0 > 0x20 }, "an address must be one word")
        precondition(HTTPEndpoint(text) == endpoint, "writing and reading changed an address")
    }
}
