import EmbeddedFiles
import FoundationEssentials
import NIOCore
import NIOHTTP1
import TestSupport
import Testing

@testable import Gateway

extension WebFile {
    /// The files of a node without any option of a site.
    static let client = WebSite().all
}

/// Tests of caching, compression and the origin in the page. Tests/System/Browser decompresses the page.
@Suite struct WebFileTests {
    private func get(
        _ target: String, _ fields: [(String, String)] = [], host: String = "play.example",
        isFromProxy: Bool = false, isSecured: Bool = false
    ) throws -> HTTPResponse {
        let head = HTTPRequestHead(
            version: .http1_1, method: .GET, uri: target,
            headers: HTTPHeaders([("Host", host)] + fields))
        let answer = Routes(files: WebFile.client).answer(
            head, isFromProxy: isFromProxy, isSecured: isSecured)
        let response: HTTPResponse? = if case .respond(let sent) = answer { sent } else { nil }
        return try #require(response)
    }

    private func header(_ name: String, _ response: HTTPResponse) -> String? {
        response.headers.first { $0.name == name }?.value
    }

    @Test(arguments: [
        ("gzip, deflate, br", true), ("br, GZIP ; q=0.5", true), ("*", true), ("", false),
        ("identity", false), ("gzip;q=0", false), ("*, gzip; q=0.000", false), (";,;", false),
    ])
    func `the page is compressed if the client accepts gzip`(offer: String, isGzip: Bool) throws {
        let response = try get("/", [("Accept-Encoding", offer)])
        #expect(header("Content-Encoding", response) == (isGzip ? "gzip" : nil))
        #expect(response.body.readableBytesView.starts(with: [0x1F, 0x8B]) == isGzip)
        #expect(header("Vary", response) == "Accept-Encoding")
    }

    @Test func `each file of the client has a known content type`() {
        let unknown = WebFile.client.filter { $0.value.contentType == "application/octet-stream" }
        #expect(unknown.isEmpty, "add the ending of \(unknown.keys) to WebFile.swift")
    }

    @Test func `each file of the client is embedded byte for byte`() throws {
        #expect(Embedded.webClient.count > 80)
        for (path, bytes) in Embedded.webClient {
            let source = "\(Checkout.root)/Sources/hokmd/WebClient\(path)"
            #expect(
                FileManager.default.contents(atPath: source).map(Array.init) == bytes, "\(path)")
        }
    }

    @Test func `each representation of the page has its own entity tag`() throws {
        let tag = try #require(header("ETag", try get("/")))
        let cached = [("If-None-Match", tag)]
        #expect(try get("/?room=K7M2QX", cached).status == .notModified)
        #expect(try get("/", cached + [("Accept-Encoding", "gzip")]).status == .ok)
        #expect(try get("/", cached, host: "other.example").status == .ok)
        #expect(try get("/", cached, isSecured: true).status == .ok)
    }

    @Test func `a file is immutable only under the URL of its own version`() throws {
        let version = try #require(WebFile.client["/icon.svg"]).version
        let url = "/icon.svg?v=\(version)"
        for path in ["/", "/manifest.webmanifest"] {
            #expect(String(buffer: try get(path).body).contains("\"\(url)\""))
        }
        #expect(header("Cache-Control", try get(url)) == "max-age=31536000, immutable")
        for other in ["/icon.svg", "/icon.svg?v=0123", "/icon.svg?v=", "/", "/worker.js"] {
            let response = try get(other)
            #expect(response.status == .ok && header("Cache-Control", response) == "no-cache")
        }
    }

    @Test func `the picture of a link preview has the origin that the browser used`() throws {
        func has(_ origin: String, _ response: HTTPResponse) -> Bool {
            String(buffer: response.body).contains("content=\"\(origin)/img/preview.jpg?v=")
        }
        let forwarded = [("X-Forwarded-Host", "front.example:81"), ("X-Forwarded-Proto", "http")]
        #expect(has("http://play.example", try get("/")))
        #expect(has("https://play.example", try get("/", forwarded, isSecured: true)))
        #expect(has("https://play.example", try get("/", isFromProxy: true)))
        #expect(has("http://front.example:81", try get("/", forwarded, isFromProxy: true)))
        #expect(has("", try get("/", host: "a\"><b>")))
    }
}
