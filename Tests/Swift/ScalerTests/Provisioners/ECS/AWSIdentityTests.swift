import Core
import HTTPClient
import NIOCore
import Policy
import Testing

@testable import Provisioners
@testable import Scaler

/// Web identities and profiles. One mock is STS, the container's endpoint and the instance's.
@Suite struct AWSIdentityTests {
    private static let role = "arn:aws:iam::1:role/a+b"
    private let server: MockServer
    private let folder: ScriptFolder

    init() async throws {
        folder = try ScriptFolder()
        server = try await MockServer { request in
            let body = String(decoding: request.body, as: UTF8.self)
            let form = MockRequest(method: "", target: "?\(body)", headers: []).query
            guard form["Action"] == "AssumeRoleWithWebIdentity", form["RoleArn"] == Self.role,
                request.header("Content-Type") == "application/x-www-form-urlencoded",
                let token = form["WebIdentityToken"]
            else { return MockResponse(400, text: "a request for another identity") }
            if token == "expired" {
                return MockResponse(400, text: "<Error><Message>\(token) is old</Message></Error>")
            }
            let text = """
                <Credentials>
                  <AccessKeyId>\(token)</AccessKeyId><SecretAccessKey>s/+</SecretAccessKey>
                  <SessionToken>t==</SessionToken><Expiration>1970-01-01T01:00:00Z</Expiration>
                </Credentials>
                """
            return MockResponse(200, text: token == "cut" ? String(text.prefix(60)) : text)
        }
    }

    private func write(_ text: String, to name: String) throws {
        try folder.write(text, to: "\(folder.path)/\(name)", mode: 0o600)
    }

    private func cache(_ variables: [String: String]) -> AWSCredentialCache {
        let mocks = [
            "AWS_EC2_METADATA_SERVICE_ENDPOINT": server.url, "AWS_ENDPOINT_URL_STS": server.url,
            "AWS_CONTAINER_CREDENTIALS_FULL_URI": "\(server.url)/task",
            "AWS_CONFIG_FILE": "\(folder.path)/config",
            "AWS_SHARED_CREDENTIALS_FILE": "\(folder.path)/credentials",
        ]
        return AWSCredentialCache(
            region: "eu-west-1", timeMax: .seconds(300),
            in: .testing(mocks.merging(variables) { mock, _ in mock }))
    }

    private var webIdentity: [String: String] {
        ["AWS_WEB_IDENTITY_TOKEN_FILE": "\(folder.path)/token", "AWS_ROLE_ARN": Self.role]
    }

    /// The credentials or the error, as text.
    private func outcome(_ cache: AWSCredentialCache, second: Int64 = 0) async -> String {
        defer { withExtendedLifetime((server, folder)) {} }
        do {
            let key = try await cache.credentials(
                at: Moment(seconds: second), until: .distantFuture)
            return "\(key.keyID) \(key.secret) \(key.token ?? "-")"
        } catch {
            return error.description
        }
    }

    @Test func `a web identity is renewed with the present token`() async throws {
        let cache = cache(webIdentity)
        try write("first\n", to: "token")
        #expect(await outcome(cache) == "first s/+ t==")
        try write("second", to: "token")
        #expect(await outcome(cache, second: 3299) == "first s/+ t==")
        #expect(await outcome(cache, second: 3301) == "second s/+ t==")
    }

    @Test(arguments: [
        ("expired", "AssumeRoleWithWebIdentity: [secret] is old"), ("cut", "lacks AccessKeyId"),
        (nil, "cannot read"),
    ])
    func `no other identity replaces a web identity`(token: String?, reason: String) async throws {
        if let token { try write(token, to: "token") }
        #expect(await outcome(cache(webIdentity)).contains(reason))
    }

    /// Choosing a source sends no request.
    @Test func `the token goes to the region's STS, and only over TLS`() throws {
        var variables = webIdentity
        func endpoint() throws -> String? {
            let source = try AWSCredentialSource(region: "eu-west-1") { variables[$0] }
            guard case .webIdentity(let identity) = source else { return nil }
            return identity.endpoint.host
        }
        #expect(try endpoint() == "sts.eu-west-1.amazonaws.com")
        variables["AWS_ENDPOINT_URL_STS"] = "http://a.invalid"
        #expect(throws: ProvisionerError.self) { try endpoint() }
    }

    private static let keys = "aws_access_key_id = id\r\nAWS_SECRET_ACCESS_KEY=s ; old\n"

    @Test(arguments: [
        ("[default]\nrole_arn=a\n[games]\n\(keys)aws_session_token = t==", "", "id s t=="),
        ("", "[ profile  games ] # ours\n# role_arn = a\n\(keys)[profile b]\nrole_arn=a", "id s -"),
        ("[games]\n\(keys)", "[profile games]\naws_session_token = other", "id s -"),
        ("[games]\n\(keys)", "[profile games]\nrole_arn = arn:a", "games has role_arn"),
        ("", "[profile games]\nsso_session = a", "games has sso_session"),
        ("[default]\n\(keys)", "[games]\n\(keys)", "games has no aws_access_key_id"),
        ("[games]\naws_access_key_id = id", "", "games has no aws_access_key_id"),
    ])
    func `a profile gives its own keys or an error`(
        credentials: String, config: String, expected: String
    ) async throws {
        if !credentials.isEmpty { try write(credentials, to: "credentials") }
        if !config.isEmpty { try write(config, to: "config") }
        #expect(await outcome(cache(["AWS_PROFILE": "games"])).contains(expected))
    }
}
