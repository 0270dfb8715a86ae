internal import JSON
internal import Policy

/// An AWS access key. Temporary keys also have a session token and an end.
struct AWSCredentials: Equatable, Sendable {
    var keyID: String
    var secret: String
    var token: String?
    var expiresAt: Moment?
}

extension AWSCredentials {
    /// Reads the answer of the container endpoint or of the instance metadata service.
    init(_ response: EngineResponse) throws(ProvisionerError) {
        let value = try response.checked().json()
        guard let keyID = value["AccessKeyId"]?.string,
            let secret = value["SecretAccessKey"]?.string,
            let expiresAt = value["Expiration"]?.string.flatMap({ Moment(text: $0) })
        else { throw response.invalid("lacks AccessKeyId, SecretAccessKey or Expiration") }
        self.init(keyID: keyID, secret: secret, token: value["Token"]?.string, expiresAt: expiresAt)
    }
}
