import HTTPClient
import JSON
import Testing

@testable import Provisioners
@testable import Scaler

/// Checks the signatures of the system's libcurl. botocore computed the expected ones, with the example key of
/// AWS's documentation.
@Suite struct AWSSignatureTests {
    /// The header that a server receives.
    private func authorization(_ request: EngineRequest, host: String, service: String) async throws
        -> String
    {
        let server = try await MockServer {
            MockResponse(200, text: $0.header("Authorization") ?? "")
        }
        defer { withExtendedLifetime(server) {} }
        var request = request
        request.headers += [("Host", host), ("X-Amz-Date", "20150830T123600Z")]
        request.awsKey = HTTPClient.AWSKey(
            id: "AKIDEXAMPLE", secret: "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY",
            region: "us-east-1", service: service)
        return try await EngineClient(testing: server.url).send(request).text
    }

    @Test func `a plain request is signed`() async throws {
        let header = try await authorization(
            EngineRequest("GET", "/"), host: "example.amazonaws.com", service: "service")
        #expect(
            header == """
                AWS4-HMAC-SHA256 Credential=AKIDEXAMPLE/20150830/us-east-1/service/aws4_request, \
                SignedHeaders=host;x-amz-date, \
                Signature=5fa00fa31553b73ebf1942676e86291e8372ff2a2260956d9b8aae1d763fbf31
                """)
    }

    @Test func `the signature covers port, path, headers, session token and body`() async throws {
        let request = EngineRequest(
            "POST", "/a/",
            headers: [("X-Amz-Target", "List"), ("X-Amz-Security-Token", "session")],
            json: ["cluster": "حکم"])
        let header = try await authorization(request, host: "ecs.example:8443", service: "ecs")
        #expect(
            header.suffix(64) == "560f0ab379faab611b4bf63b02db6c48d797e10f7fe689749727909b17d30f7e")
    }
}
