import FoundationEssentials
import NIOCore
import NIOHTTP1
import Testing

@testable import Gateway

/// Tests of `base-path`, `embed-origin` and `brand-dir`. Tests/System/Browser shows them in a browser.
@Suite final class WebSiteTests {
    private let folder = "/tmp/hokmd-brand-\(UUID())"

    init() throws {
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: false)
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    private func get(_ target: String, from site: WebSite) throws -> HTTPResponse {
        var routes = Routes()
        routes.site = site
        let head = HTTPRequestHead(
            version: .http1_1, method: .GET, uri: target, headers: ["Host": "play.example"])
        switch routes.answer(head) {
        case .respond(let response), .refuse(let response, _), .upgrade(_, let response):
            return response
        case .challenge, .replay: return HTTPResponse(.notFound, text: "no file")
        }
    }

    private func brand(_ files: [String: String]) throws -> Brand {
        for (name, text) in files {
            try Data(text.utf8).write(to: URL(filePath: "\(folder)/\(name)"))
        }
        return try BrandFiles(folder: folder).brand()
    }

    private func refusal(of files: [String: String]) -> String {
        #expect(throws: BrandError.self) { try self.brand(files) }?.description ?? ""
    }

    @Test func `only the page may be framed, and only by the named origins`() throws {
        let site = WebSite(embedOrigins: ["https://a.example", "https://b.example"])
        let page = try get("/", from: site)
        let ancestors = "; frame-ancestors https://a.example https://b.example;"
        #expect(page["Content-Security-Policy"]?.contains(ancestors) == true)
        #expect(page["X-Frame-Options"] == nil)
        for other in [try get("/icon.svg", from: site), try get("/", from: WebSite())] {
            #expect(other["Content-Security-Policy"]?.contains("frame-ancestors 'none'") == true)
            #expect(other["X-Frame-Options"] == "DENY")
        }
    }

    @Test func `a base path moves everything but the health checks`() throws {
        let site = WebSite(basePath: "/games/hokm")
        for path in ["/", "/worker.js", "/manifest.webmanifest", "/sdk/hokm.js", "/v1/play"] {
            let status = path == "/v1/play" ? HTTPResponse.Status.upgradeRequired : .ok
            #expect(try get("/games/hokm\(path)", from: site).status == status)
            for wrong in ["", "/games", "/games/hokmd"] {
                #expect(try get(wrong + path, from: site).status == .notFound)
            }
        }
        for path in ["/healthz", "/readyz", "/games/hokm/healthz", "/games/hokm/readyz"] {
            #expect(try get(path, from: site).status == .ok)
        }
        let redirect = try get("/games/hokm?room=K7M2QX", from: site)
        #expect(redirect.status == .permanentRedirect)
        #expect(redirect["Location"] == "/games/hokm/?room=K7M2QX")
    }

    @Test func `each URL in the page's head and in the manifest is below the base path`() throws {
        let site = WebSite(basePath: "/hokm")
        for brand in [Brand(), try brand(["logo.svg": "<svg/>"])] {
            site.apply(brand)
            let page = String(buffer: try get("/hokm/", from: site).body)
            let head = page.prefix(upTo: try #require(page.firstRange(of: "<style>")).lowerBound)
            let manifest = String(buffer: try get("/hokm/manifest.webmanifest", from: site).body)
            let urls = (head + manifest).split(separator: "\"")
                .filter { $0.hasPrefix("/") || $0.hasPrefix("http:") }
            #expect(urls.count >= 6)
            for url in urls { #expect(try get(String(url), from: site).status == .ok, "\(url)") }
        }
    }

    @Test func `other origins may import the SDK, but no other script`() throws {
        let sdk = try get("/sdk/hokm.js", from: WebSite())
        #expect(sdk["Access-Control-Allow-Origin"] == "*")
        #expect(!String(buffer: sdk.body).contains("\nimport "))
        #expect(try get("/js/en.js", from: WebSite())["Access-Control-Allow-Origin"] == nil)
    }

    @Test func `of the page's sources, only its texts are served alone`() {
        #expect(
            WebSite().all.keys.filter { !$0.hasPrefix("/img/") }.sorted() == [
                "/", "/icon.svg", "/js/en.js", "/js/fa.js", "/manifest.webmanifest",
                "/sdk/hokm.d.ts", "/sdk/hokm.js", "/worker.js",
            ])
    }

    @Test func `a brand's texts add no markup, and its images run no script`() throws {
        let text = #"</title>\"><\u0338script>{origin}\n<script type=\"module\" src=\"/x\">"#
        let site = WebSite()
        func tags() throws -> Int {
            try get("/", from: site).body.readableBytesView.count { $0 == 60 }
        }
        let before = try tags()
        site.apply(
            try brand([
                "brand.json": #"{"title":{"en":"\#(text)"},"texts":{"fa":{"tagline":"\#(text)"}}}"#
            ]))
        #expect(try tags() == before + 1, "only the element with the settings is new")

        site.apply(try brand(["logo.svg": "<svg><script>1</script></svg>", "secret.txt": "x"]))
        let policy = try get("/brand/logo.svg", from: site)["Content-Security-Policy"]
        #expect(policy?.contains("; sandbox; script-src 'none'") == true)
        for path in ["/brand/secret.txt", "/brand/brand.json", "/brand/../brand/logo.svg"] {
            #expect(try get(path, from: site).status == .notFound)
        }
    }

    @Test func `a brand may replace a text that the page no longer has`() throws {
        let json = #"{"texts":{"en":{"rematch.new":"x","error.seat_fixed":"y"}}}"#
        #expect(try brand(["brand.json": json]) == Brand())
    }

    @Test(arguments: [
        ("{", "not JSON"), ("[]", "the file must be an object"),
        (#"{"colours":{}}"#, #"unknown member "colours"; it may have title, colors"#),
        (#"{"title":"League"}"#, "title must be an object; it may have fa, en"),
        (#"{"texts":{"de":{}}}"#, #"texts has the unknown member "de""#),
        (#"{"texts":{"en":{"taglines":"x"}}}"#, "texts.en.taglines is unknown"),
        (#"{"texts":{"en":{"tagline":1}}}"#, "texts.en.tagline must be a text"),
        (##"{"colors":{"table":"#000;}a{"}}"##, "colors.table must have the form"),
        (##"{"colors":{"table":"#eeeeee"}}"##, "colors.table is too light"),
        (##"{"colors":{"highlight":"#222222"}}"##, "colors.highlight is too dark"),
        (#"{"invitation":"javascript:{room}"}"#, "invitation must be an http or https URL"),
        (#"{"invitation":"https://a.example/"}"#, "that contains {room}"),
    ])
    func `a mistake in the settings names the file and the member`(json: String, reason: String) {
        let text = refusal(of: ["brand.json": json])
        #expect(text.hasPrefix("\(folder)/brand.json: ") && text.contains(reason), "\(text)")
    }

    @Test func `an image must be small, of its format, and the only one of its name`() {
        #expect(refusal(of: ["logo.png": "<svg/>"]).contains("not an image of this format"))
        #expect(refusal(of: ["logo.svg": "<svg/>"]).contains("logo.png exists too"))
        let large = String(repeating: " ", count: 600_000)
        #expect(refusal(of: ["card-back.svg": large]).contains("larger than 512 KiB"))
    }

    @Test func `an image with a usual name is preferred, and the other is named`() throws {
        #expect(try brand(["Logo.SVG": "<svg/>", ".keep": ""]).logo?.path == "/brand/logo.svg")
        #expect(try BrandFiles(folder: folder).warning == nil)
        #expect(try brand(["logo.svg": "<svg />"]).logo?.bytes == Array("<svg />".utf8))
        #expect(try BrandFiles(folder: folder).warning?.contains(#"ignored "Logo.SVG";"#) == true)
    }

    @Test func `a link may not leave the folder`() throws {
        _ = try brand(["picture": "<svg/>"])
        let manager = FileManager.default
        try manager.createDirectory(atPath: "\(folder)/inner", withIntermediateDirectories: false)
        try manager.createSymbolicLink(atPath: "\(folder)/logo.svg", withDestinationPath: "picture")
        #expect(try brand([:]).logo != nil)
        try manager.createSymbolicLink(
            atPath: "\(folder)/inner/logo.svg", withDestinationPath: "../picture")
        let error = #expect(throws: BrandError.self) { try BrandFiles(folder: "\(folder)/inner") }
        #expect(error?.description.contains("outside the folder") == true)
    }
}

extension HTTPResponse {
    fileprivate subscript(name: String) -> String? { headers.first { $0.name == name }?.value }
}
