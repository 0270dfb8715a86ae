internal import Core
internal import HTTPClient
internal import NIOCore
internal import Policy
internal import URLs

/// A role that is assumed with an OpenID Connect token, such as the token of an EKS service account.
struct AWSWebIdentity: Equatable, Sendable {
    var role: String
    var session: String
    /// Read for each renewal, because the token expires too.
    var tokenFile: String
    /// The Security Token Service (STS).
    var endpoint: HTTPEndpoint

    func credentials(
        timeMax: Duration, until deadline: NIODeadline, in context: ProvisionerContext
    ) async throws(ProvisionerError) -> AWSCredentials {
        let token = try await EngineFile.text(tokenFile)
        let action = "AssumeRoleWithWebIdentity"
        let form = [
            ("Action", action), ("Version", "2011-06-15"), ("RoleArn", role),
            ("RoleSessionName", session), ("WebIdentityToken", token),
        ].map { "\($0)=\(PercentEncoding.encode($1))" }
        var request = EngineRequest(
            "POST", "/", headers: [("Content-Type", "application/x-www-form-urlencoded")],
            isIdempotent: true)
        request.body = Array(form.joined(separator: "&").utf8)
        request.label = action
        request.secrets = [token, PercentEncoding.encode(token)]
        var client = EngineClient(
            "AWS credentials of the web identity", at: endpoint, timeMax: timeMax, in: context)
        // STS reports these temporary failures with status 400.
        client.classify = {
            ["Throttling", "IDPCommunicationError"].contains(Self.element("Code", of: $0))
                ? .notExecuted : $0.standardVerdict
        }
        let response = try await client.send(request, until: min(deadline, client.deadline))
        if !response.isSuccess, let message = Self.element("Message", of: response) {
            throw .failed("\(response.label): \(response.loggable(message))")
        }
        try response.checked()
        guard let keyID = Self.element("AccessKeyId", of: response),
            let secret = Self.element("SecretAccessKey", of: response),
            let sessionToken = Self.element("SessionToken", of: response),
            let expiresAt = Self.element("Expiration", of: response).flatMap({ Moment(text: $0) })
        else {
            throw response.invalid("lacks AccessKeyId, SecretAccessKey, SessionToken or Expiration")
        }
        return AWSCredentials(
            keyID: keyID, secret: secret, token: sessionToken, expiresAt: expiresAt)
    }

    /// The text of the first XML element of this name. Credentials are base64, so they have no
    /// entities.
    private static func element(_ name: String, of response: EngineResponse) -> String? {
        response.text.split(separator: "<").first { $0.hasPrefix("\(name)>") }
            .map { String($0.dropFirst(name.count + 1)) }
    }
}
