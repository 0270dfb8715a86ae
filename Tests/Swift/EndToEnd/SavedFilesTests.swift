import Glibc
import HTTPClient
import Mocks
import NIOCore
import NIOPosix
import Platform
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of files and requests as users' editors and tools save them.
    @Suite struct SavedFiles {
        enum Encoding: CaseIterable {
            case utf8, utf16LittleEndian, utf16BigEndian

            /// With a byte-order mark and the line ends of Windows.
            func encode(_ text: String) -> [UInt8] {
                let text = "\u{FEFF}" + text.replacing("\n", with: "\r\n")
                guard self != .utf8 else { return Array(text.utf8) }
                return text.utf16.map { self == .utf16BigEndian ? $0.byteSwapped : $0 }
                    .flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
            }
        }

        private let folder: TemporaryFolder

        init() throws { folder = try TemporaryFolder() }

        @discardableResult
        private func save(_ name: String, _ bytes: some Sequence<UInt8>) throws -> String {
            let path = "\(folder.path)/\(name)"
            unlink(path)
            try PrivateFile.create(path, Array(bytes))
            return path
        }

        private func send(_ method: String, _ path: String, _ body: [UInt8] = [], port: Int)
            async throws -> HTTPClient.Response
        {
            try await HTTPClient(
                HTTPEndpoint(host: "127.0.0.1", port: port),
                on: NIOSingletons.posixEventLoopGroup.next()
            ).response(to: .init(method, path, body: body), until: .now() + patience)
        }

        @Test(arguments: Encoding.allCases)
        func `a brand is used`(encoding: Encoding) async throws {
            try save("brand.json", encoding.encode("{\"title\":\n{\"fa\": \"زعفران\"}}\n"))
            try save("logo.svg", encoding.encode("<svg/>\n"))
            try await withServer(["--brand-dir", folder.path]) { node in
                let page = try await send("GET", "/", port: node.port).text
                #expect(page.contains("<title>زعفران<") && page.contains("/brand/logo.svg"))
            }
        }

        @Test func `each file of a brand is used or named`() async throws {
            try save("logo.jpeg", [0xFF, 0xD8, 0xFF])
            try save("Card-Back.WEBP", "RIFF0000WEBP".utf8)
            try await withServer(["--brand-dir", folder.path]) { node in
                for (name, format) in [("logo", "jpeg"), ("card-back", "webp")] {
                    let image = try await send("GET", "/brand/\(name).\(format)", port: node.port)
                    #expect(image.header("Content-Type") == "image/\(format)")
                }
                try save("brand.json.txt", "{}".utf8)
                while try await !node.errors.next(within: patience, "a warning").contains(
                    ".json.txt")
                {}
            }
            let check = try await hokmd(["check", "--mode", "all", "--brand-dir", folder.path])
            #expect(check.output.contains(#"ignored "brand.json.txt""#))
        }

        @Test(arguments: Encoding.allCases)
        func `a secret signs, and orders and actions are accepted`(encoding: Encoding) async throws
        {
            let site = try await MockSite()
            let office = try SiteOffice(endpoint: site)
            unlink(office.secretFile)
            try PrivateFile.create(office.secretFile, encoding.encode(office.secret.line))
            try await withServer(office.flags + ["--state-dir", folder.path]) { node in
                let (port, match) = (node.adminPort, "/v1/matches/m")
                let order = "{\"seats\":\n[{\"user\": \"a\"}, {\"user\": \"b\"}]}\n"
                try await poll(until: "the order is accepted") {
                    try await send("PUT", match, encoding.encode(order), port: port).isSuccess
                }
                let repeated = try await send("PUT", match, Array(order.utf8), port: port)
                let action = try await send(
                    "POST", "/v1/announce", encoding.encode(#"{"text": "hi"}"#), port: port)
                #expect(repeated.status == 200 && action.isSuccess, "\(action.text)")
                for (method, path) in [("PUT", match), ("POST", "/v1/announce")] {
                    let refusal = try await send(
                        method, path, encoding.encode("{\n //"), port: port)
                    #expect(refusal.text.contains("comments are not allowed (line 2, column 2)"))
                }
                _ = try await send("DELETE", match, port: port)
                try await poll(until: "the site has the result") { !site.posts.isEmpty }
                #expect(site.posts[0].isSigned(with: office.secret))
            }
        }

        @Test(arguments: Encoding.allCases)
        func `an audit key and a copy of a log are read`(encoding: Encoding) async throws {
            try save("log.key", encoding.encode(String(repeating: "ab", count: 32) + "\n"))
            #expect(try await hokmd(["audit", "verify", save("log", [])]).ending == .exit(0))
            let entry = #"{"seq":1,"time":"2026-01-01T00:00:00.000Z","event":"started"}"#
            let copy = try save("copy", encoding.encode(entry + "\n"))
            #expect(try await hokmd(["audit", "list", copy]).output.contains("#1 started"))
        }

        @Test func `an error in a JSON file names line, column and cause`() async throws {
            let file = try save("brand.json", "{\n\n \"k\": \"hidden\",\n}".utf8)
            let check = ["check", "--mode", "all"]
            for command in [
                check + ["--brand-dir", folder.path],
                check + ["--auth", "required", "--auth-keys-file", file], ["verify", file],
            ] {
                let run = try await hokmd(command)
                let text = run.output + run.errors.joined()
                #expect(text.contains("line 3, column 15") && text.contains("trailing comma"))
                #expect(!text.contains("hidden"))
            }
        }
    }
}
