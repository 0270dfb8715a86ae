import COpenSSL
import HTTPClient
import Keys
import Platform
import Testing

@testable import Link
@testable import Provisioners
@testable import Scaler
@testable import Sockets

@Suite struct EngineTLSTests {
    private let folder: ScriptFolder

    init() throws { folder = try ScriptFolder() }

    private func certificate(_ name: String) async throws -> CertificateFiles {
        let files = CertificateFiles(
            certificate: "\(folder.path)/\(name).crt", key: "\(folder.path)/\(name).key")
        let words = """
            openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 \
            -subj /CN=\(name) -addext subjectAltName=IP:127.0.0.1,DNS:\(name) \
            -out \(files.certificate) -keyout \(files.key)
            """.split(separator: " ").map(String.init)
        let command = Command(
            words: words, environment: Spawning.inherited(["PATH"]), timeMax: .seconds(300))
        try #require(await command.run([]).ending == .exit(0))
        return files
    }

    private func context(_ files: CertificateFiles) throws -> TLSContext {
        let key = try #require(Key.generate())
        return try .players(
            certificates: [files], tickets: TicketKeys(keyring: Keyring(primary: key), day: 0))
    }

    /// Returns the response to a large request, or the error.
    private func outcome(_ context: TLSContext, _ tls: ClientTLS) async throws -> String {
        let server = try await MockServer(tls: context) {
            MockResponse(200, text: "\($0.body.count)")
        }
        defer { withExtendedLifetime(server) {} }
        var request = EngineRequest("PUT", "/")
        request.body = Array(repeating: 0x20, count: 100_000)
        do {
            return try await EngineClient(testing: server.url, tls: tls).send(request).text
        } catch {
            return "\(error)"
        }
    }

    @Test func `the engine's certificate needs a trusted authority and the right name`()
        async throws
    {
        let (own, other) = (try await certificate("engine"), try await certificate("other"))
        let context = try context(own)
        for name in [nil, "engine"] {
            #expect(
                try await outcome(
                    context, ClientTLS(authorityFile: own.certificate, serverName: name))
                    == "100000")
        }
        for tls in [
            ClientTLS(), ClientTLS(authorityFile: other.certificate),
            ClientTLS(authorityFile: own.certificate, serverName: "other"),
            ClientTLS(authorityFile: own.certificate, serverName: "127.0.0.2"),
        ] {
            #expect(try await outcome(context, tls).contains("certificate verify failed"))
        }
        #expect(try await outcome(context, ClientTLS(authorityFile: own.key)).hasPrefix(own.key))
    }

    @Test func `an engine that asks for a certificate receives it`() async throws {
        let (own, scaler) = (try await certificate("engine"), try await certificate("scaler"))
        let context = try context(own)
        try #require(SSL_CTX_load_verify_file(context.pointer, scaler.certificate) == 1)
        SSL_CTX_set_verify(context.pointer, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nil)
        var tls = ClientTLS(authorityFile: own.certificate)
        #expect(try await outcome(context, tls).hasPrefix("engine: "))
        (tls.certificateFile, tls.keyFile) = (scaler.certificate, scaler.key)
        #expect(try await outcome(context, tls) == "100000")
    }
}
