internal import Core
internal import JSON
internal import NIOCore
internal import Policy
internal import Synchronization

/// Keeps AWS credentials, and renews them before they expire.
final class AWSCredentialCache: Sendable {
    private let context: ProvisionerContext
    private let region: String
    private let timeMax: Duration
    private let cached = Mutex<AWSCredentials?>(nil)

    /// AWS provides new credentials at least this long before the old ones expire.
    private static let margin = Duration.seconds(300)

    /// - Parameter timeMax: the time limit of a renewal.
    init(region: String, timeMax: Duration, in context: ProvisionerContext) {
        self.region = region
        self.timeMax = timeMax
        self.context = context
    }

    /// - Parameter wereRefused: whether AWS has refused the credentials of the last call.
    func credentials(
        at now: Moment, wereRefused: Bool = false, until deadline: NIODeadline
    ) async throws(ProvisionerError) -> AWSCredentials {
        let former = wereRefused ? nil : cached.withLock { $0 }
        let remaining = former?.expiresAt.map { $0 - now } ?? .zero
        if let former, remaining > Self.margin { return former }
        do {
            let fresh = try await AWSCredentialSource(region: region, context.environment).fetch(
                timeMax: timeMax, until: deadline, in: context)
            cached.withLock { $0 = fresh }
            return fresh
        } catch {
            guard let former, remaining > .zero else { throw error }
            return former
        }
    }
}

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
