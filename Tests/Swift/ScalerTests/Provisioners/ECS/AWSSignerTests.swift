import Core
import HTTPClient
import JSON
import Policy
import Testing

@testable import Provisioners
@testable import Scaler

/// botocore computed the expected signatures, with the example key of AWS's documentation.
@Suite struct AWSSignerTests {
    private func authorization(
        _ request: EngineRequest, _ url: String, service: String, token: String? = nil
    ) throws -> String? {
        let credentials = AWSCredentials(
            keyID: "AKIDEXAMPLE", secret: "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY", token: token)
        var request = request
        AWSSigner(credentials: credentials, region: "us-east-1", service: service).sign(
            &request, for: try #require(HTTPEndpoint(url)),
            at: try #require(Moment(text: "2015-08-30T12:36:00.250Z")))
        return request.headers.first { $0.0 == "Authorization" }?.1
    }

    @Test func `a plain request is signed`() throws {
        let header = try authorization(
            EngineRequest("GET", "/"), "https://example.amazonaws.com", service: "service")
        #expect(
            header == """
                AWS4-HMAC-SHA256 Credential=AKIDEXAMPLE/20150830/us-east-1/service/aws4_request, \
                SignedHeaders=host;x-amz-date, \
                Signature=5fa00fa31553b73ebf1942676e86291e8372ff2a2260956d9b8aae1d763fbf31
                """)
    }

    @Test func `the signature covers port, path, headers, session token and body`() throws {
        let request = EngineRequest(
            "POST", "/", headers: [("X-Amz-Target", "List")], json: ["cluster": "حکم"])
        let header = try authorization(
            request, "https://ecs.example:8443/a%20b", service: "ecs", token: "session")
        #expect(
            header?.suffix(64) == "11a371e1bc2f20371c51dfb94d0a2a6b2d467be2cb2933b9ef2f652650484992"
        )
    }
}
