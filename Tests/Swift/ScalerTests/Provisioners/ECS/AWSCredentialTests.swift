import Core
import HTTPClient
import JSON
import NIOCore
import Policy
import Synchronization
import Testing

@testable import Provisioners
@testable import Scaler

@Suite struct AWSCredentialTests {
    private static let expiry = Moment(seconds: 1_798_169_722)
    private static let fullURI = "AWS_CONTAINER_CREDENTIALS_FULL_URI"

    private static func issue(_ keyID: String) -> MockResponse {
        MockResponse(
            200,
            json: [
                "AccessKeyId": .string(keyID), "SecretAccessKey": "secret", "Token": "token",
                "Expiration": .string(expiry.text),
            ])
    }

    /// The instance metadata service is always the mock, so that no mistake reaches a real one.
    private func cache(_ server: MockServer, _ variables: [String: String]) -> AWSCredentialCache {
        var variables = variables
        variables["AWS_EC2_METADATA_SERVICE_ENDPOINT"] = server.url
        return AWSCredentialCache(
            region: "eu-west-1", timeMax: .seconds(300), in: .testing(variables))
    }

    private func keyID(_ cache: AWSCredentialCache, secondsLeft: Int = 3600) async throws -> String
    {
        try await cache.credentials(at: Self.expiry - .seconds(secondsLeft), until: .distantFuture)
            .keyID
    }

    /// Choosing a source sends no request.
    @Test func `keys come before the container, and the container before the instance`() throws {
        var variables = ["AWS_EC2_METADATA_SERVICE_ENDPOINT": "http://127.0.0.1:1"]
        let endpoint = try #require(HTTPEndpoint("http://127.0.0.1:1"))
        func source() throws -> AWSCredentialSource {
            try AWSCredentialSource(region: "eu-west-1") { variables[$0] }
        }
        #expect(try source() == .instance(endpoint))
        variables[Self.fullURI] = endpoint.description
        #expect(try source() == .container(endpoint, token: nil, tokenFile: nil))
        variables["AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"] = "/v2/credentials/a"
        let agent = try #require(HTTPEndpoint("http://169.254.170.2/v2/credentials/a"))
        #expect(try source() == .container(agent, token: nil, tokenFile: nil))
        variables["AWS_ACCESS_KEY_ID"] = "id"
        variables["AWS_SECRET_ACCESS_KEY"] = "secret"
        #expect(try source() == .environment(AWSCredentials(keyID: "id", secret: "secret")))
    }

    @Test(arguments: [
        ("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY is not"),
        ("AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://a.invalid/", "must use https"),
        ("AWS_WEB_IDENTITY_TOKEN_FILE", "token", "AWS_ROLE_ARN is not"),
        ("AWS_EC2_METADATA_DISABLED", "True", "no AWS credentials"),
        ("AWS_EC2_METADATA_SERVICE_ENDPOINT", "metadata", "is not a URL"),
    ])
    func `a wrong variable is named`(name: String, value: String, reason: String) {
        let error = #expect(throws: ProvisionerError.self) {
            try AWSCredentialSource(region: "eu-west-1") { $0 == name ? value : nil }
        }
        #expect(error?.description.contains(reason) == true)
    }

    @Test func `credentials are renewed early, and used to their end if that fails`() async throws {
        let requests = Atomic(0)
        let server = try await MockServer { request in
            let number = requests.add(1, ordering: .relaxed).newValue
            let isAllowed = number <= 2 && request.header("Authorization") == "task-token"
            return isAllowed ? Self.issue("\(number)") : MockResponse(400, text: request.path)
        }
        let folder = try ScriptFolder()
        defer { withExtendedLifetime((server, folder)) {} }
        try folder.write("task-token\n", to: "\(folder.path)/token", mode: 0o600)
        let cache = cache(
            server,
            [
                Self.fullURI: "\(server.url)/hidden",
                "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": "\(folder.path)/token",
            ])
        for (secondsLeft, expected) in [(3600, "1"), (301, "1"), (299, "2"), (1, "2")] {
            #expect(try await keyID(cache, secondsLeft: secondsLeft) == expected)
        }
        let error = await #expect(throws: ProvisionerError.self) {
            try await keyID(cache, secondsLeft: 0)
        }
        #expect(error == .failed("AWS credentials of the container: GET answered 400: [secret]"))
    }

    @Test(arguments: [true, false])
    func `an instance's role is read with an IMDSv2 session`(hasRole: Bool) async throws {
        let roles = "/latest/meta-data/iam/security-credentials/"
        let server = try await MockServer { request in
            switch (request.method, request.path, request.header("x-aws-ec2-metadata-token")) {
            case ("PUT", "/latest/api/token", _)
            where request.header("x-aws-ec2-metadata-token-ttl-seconds") != nil:
                MockResponse(200, text: "TOKEN")
            case ("GET", roles, "TOKEN"): MockResponse(hasRole ? 200 : 404, text: "scaler")
            case ("GET", "\(roles)scaler", "TOKEN"): Self.issue("instance")
            default: MockResponse(401)
            }
        }
        defer { withExtendedLifetime(server) {} }
        if hasRole {
            #expect(try await keyID(cache(server, [:])) == "instance")
        } else {
            let error = await #expect(throws: ProvisionerError.self) {
                try await keyID(cache(server, [:]))
            }
            #expect(error?.description.hasSuffix("has no role") == true)
        }
    }
}
