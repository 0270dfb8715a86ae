import Glibc
import Load
import Logging
import Mocks
import NIOCore
import Platform
import StoreMessages
import TestSupport
import Testing

@testable import StoreReplication
@testable import StoreRuntime

@Suite struct WebhookSenderTests {
    private let site: MockSite
    private let office: SiteOffice

    init() async throws {
        site = try await MockSite()
        office = try SiteOffice(endpoint: site)
    }

    private func sender(to url: String? = nil, timeMax: Duration = .seconds(300)) throws
        -> WebhookSender
    {
        try WebhookSender(
            to: try #require(WebhookAddress(url ?? "http://127.0.0.1:\(site.port)")),
            secrets: secrets(), timeMax: timeMax,
            log: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
    }

    private func secrets() throws(WebhookSecrets.FileError) -> WebhookSecrets {
        try WebhookSecrets(WebhookSecrets.read(office.secretFile), path: office.secretFile)
    }

    private func writeSecrets(_ text: String) throws {
        unlink(office.secretFile)
        try PrivateFile.create(office.secretFile, Array(text.utf8))
    }

    /// The example of the specification's reference libraries.
    @Test func `a signature is that of Standard Webhooks`() throws {
        try writeSecrets("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw")
        let signatures = try secrets().signatures(
            id: "msg_p5jXN8AQM9LWM0D4loKWxJek", timestamp: 1_614_265_330,
            body: Array(#"{"test": 2432232314}"#.utf8))
        #expect(signatures == "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=")
    }

    @Test func `events arrive signed at the exact URL, on one connection`() async throws {
        let sender = try sender(to: "http://localhost:\(site.port)/a/?b=%20")
        for id in ["a", "b", "c"] { #expect(await sender.post(id) == .accepted) }
        #expect(site.posts.map(\.id) == ["a", "b", "c"] && site.connectionsCount == 1)
        for post in site.posts {
            #expect(post.target == "/a/?b=%20" && post.isSigned(with: office.secret))
            #expect(abs(try #require(Int64(post.timestamp)) - SystemClock.seconds) < 300)
        }
    }

    @Test func `the requests at a time are limited, and the others wait`() async throws {
        let most = WebhookSender.requestsMax
        site.behave { $0 <= most ? .silence : .accept }
        let sender = try sender()
        let count = most + 24
        async let outcomes = concurrently(0..<count, width: count) { await sender.post("\($0)") }
        try await until("\(most) requests", within: .minutes(5)) { site.posts.count >= most }
        #expect(site.connectionsCount == most && site.posts.count == most)
        try await site.goDown()
        #expect(try await outcomes.values.count { $0 != .accepted } >= most)
    }

    @Test func `a kept connection that ends without an answer is replaced once`() async throws {
        site.behave { [2, 4, 5].contains($0) ? .hangUp : .accept }
        let sender = try sender()
        for id in ["a", "b"] { #expect(await sender.post(id) == .accepted) }
        #expect(
            await sender.post("c") == .failure("the connection ended without a complete response"))
        #expect(site.posts.map(\.id) == ["a", "b", "b", "c", "c"])
    }

    @Test(
        .tier(.check),
        arguments: [
            (MockSite.Manner.status(500), "the site answered 500"),
            (.status(308, "Location: /b"), "the site answered 308; redirects are not followed"),
            (.answer("SSH-2.0\r\n"), "the response is not valid HTTP"),
            (.endlessBody(status: 500), "the site answered 500"),
            (
                .endless(
                    start: "HTTP/1.1 500 No\r\n\r\n", rest: String(repeating: "x", count: 1 << 16)),
                "the site answered 500"
            ),
            (
                .endless(
                    start: "HTTP/1.1 200 OK\r\n", rest: String(repeating: "A: b\r\n", count: 1_000)),
                "the response is not valid HTTP"
            ),
        ])
    func `a bad answer is a failure, and the next request works`(
        manner: MockSite.Manner, reason: String
    ) async throws {
        site.behave { $0 == 1 ? manner : .accept }
        let sender = try sender()
        #expect(await sender.post("a") == .failure(reason))
        #expect(await sender.post("b") == .accepted)
        #expect(site.posts.map(\.id) == ["a", "b"])
    }

    @Test(arguments: [
        MockSite.Manner.silence,
        .endless(start: "HTTP/1.1 200 OK\r\nA: ", rest: "x"),
        .endless(start: "", rest: "HTTP/1.1 102 Processing\r\n\r\n"),
    ])
    func `the deadline covers the whole head, and closes the connection`(manner: MockSite.Manner)
        async throws
    {
        site.behave { _ in manner }
        let sender = try sender(timeMax: .milliseconds(300))
        #expect(await sender.post("a") == .failure("no complete response in time"))
        try await until("no connection") { site.openCount == 0 }
    }

    @Test func `a body that never ends is a success, and the deadline closes its connection`()
        async throws
    {
        site.behave { _ in .endless(start: "HTTP/1.1 200 OK\r\n\r\n", rest: "x") }
        let sender = try sender(timeMax: .milliseconds(900))
        try await until("a success", within: .minutes(5)) { await sender.post("a") == .accepted }
        try await until("no connection") { site.openCount == 0 }
    }

    @Test(.tier(.check))
    func `a site may go on working after it has sent its status`() async throws {
        site.behave { $0 == 1 ? .answer("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n") : .accept }
        let sender = try sender()
        for id in ["a", "b"] { #expect(await sender.post(id) == .accepted) }
        #expect(site.openCount == 2)
    }

    @Test(arguments: ["SSH", "200 OK", "HTTP/1.1", "HTTP/1.1 2000", "HTTP/1.1 +20"])
    func `an answer without a status is refused`(line: String) async throws {
        site.behave { _ in .answer("\(line)\r\nContent-Length: 0\r\n\r\n") }
        #expect(try await sender().post("a") == .failure("the response is not valid HTTP"))
    }

    @Test func `a head that breaks off is a failure`() async throws {
        site.behave { _ in .answer("HTTP/1.1 200 OK\r\nA: b\r\n") }
        let sender = try sender()
        async let outcome = sender.post("a")
        try await until("the request") { site.posts.count == 1 }
        try await site.goDown()
        #expect(await outcome != .accepted)
    }

    @Test func `a site that was down gets requests again`() async throws {
        let sender = try sender()
        try await site.goDown()
        try await until("a refused connection") {
            await sender.post("a") == .failure("cannot connect: Connection refused")
        }
        try await site.comeUp()
        #expect(await sender.post("a") == .accepted)
    }

    @Test(arguments: [
        ("120", Int64?(120_000)), ("Sun, 06 Nov 1994 08:50:07 GMT", 30_000),
        ("Sat, 05 Nov 1994 08:50:07 GMT", 0), ("Sun, 99 Nov 1994 08:50:07 GMT", nil), ("-1", nil),
        ("99999999999999999999", nil), ("soon", nil),
    ])
    func `Retry-After may be seconds or a date`(text: String, wait: Int64?) async throws {
        site.behave { _ in
            .status(429, "Date: Sun, 06 Nov 1994 08:49:37 GMT", "Retry-After: \(text)")
        }
        #expect(
            try await sender().post("a")
                == .failed(
                    reason: "the site answered 429", retryAfter: wait.map { .milliseconds($0) }))
    }

    @Test func `each secret signs`() async throws {
        let (sender, old, new) = (try sender(), office.secret, SiteSecret())
        func signers(after text: String) async throws -> [Bool] {
            try writeSecrets(text)
            sender.use(try secrets())
            #expect(await sender.post("a") == .accepted)
            return [old, new].map(try #require(site.posts.last).isSigned)
        }
        #expect(try await signers(after: "# two\r\n\(new.line)\r\n \(old.line)") == [true, true])
        #expect(try await signers(after: new.line) == [false, true])
        #expect(try await signers(after: old.line) == [true, false])
    }

    @Test func `a bad secret file is named, and never quoted`() throws {
        func reason() -> String? {
            #expect(throws: WebhookSecrets.FileError.self) {
                try secrets()
            }.map { String($0.description.trimmingPrefix("\(office.secretFile): ")) }
        }
        let line = office.secret.line
        for text in [
            String(line.dropFirst(6)), "whsec_c2hvcnQ=", line.dropLast() + "!",
            "whsec_" + String(repeating: "A", count: 88),
        ] {
            try writeSecrets(text)
            #expect(reason() == "line 1: expected whsec_ and the base64 of 24 to 64 bytes")
        }
        try writeSecrets("# none\n")
        #expect(reason() == "the file has no secret")
        try writeSecrets(String(repeating: line, count: 9))
        #expect(reason() == "the file has more than 8 secrets")
        chmod(office.secretFile, 0o644)
        #expect(
            reason() == "other users have access to the file; run chmod 600 \(office.secretFile)")
        unlink(office.secretFile)
        #expect(reason() == "cannot read the file: no such file or directory")
    }

    @Test func `the text of an address has no path and no query`() {
        #expect(WebhookAddress("https://a.example:443/b?c=d")?.description == "https://a.example")
        #expect(WebhookAddress("http://[::1]:8?c=d")?.description == "http://[::1]:8")
        for url in ["a.example", "unix:///a", "https://u:p@a.example/", "http:///a"] {
            #expect(WebhookAddress(url) == nil)
        }
    }
}

extension WebhookSender {
    fileprivate func post(_ id: String) async -> DeliveryOutcome {
        await withCheckedContinuation { continuation in
            send(id: id, body: Array("{}".utf8)) { continuation.resume(returning: $0) }
        }
    }
}

extension DeliveryOutcome {
    fileprivate static func failure(_ reason: String) -> DeliveryOutcome {
        .failed(reason: reason, retryAfter: nil)
    }
}
