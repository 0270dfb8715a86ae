internal import Core
internal import HTTPClient
internal import NIOCore

/// Where AWS credentials come from. The variables and their precedence are the same as in the AWS SDKs.
enum AWSCredentialSource: Equatable, Sendable {
    case environment(AWSCredentials)
    case webIdentity(AWSWebIdentity)
    /// Only a profile that the environment names. Otherwise a forgotten file would replace a role.
    case profile(AWSProfile)
    /// The role of an ECS task, or an EKS pod identity.
    case container(HTTPEndpoint, token: String?, tokenFile: String?)
    /// The role of an EC2 instance, by IMDSv2.
    case instance(HTTPEndpoint)

    private static let taskAgent = "169.254.170.2"
    /// The hosts besides loopback addresses that may serve credentials without TLS.
    private static let agents = [taskAgent, "169.254.170.23", "fd00:ec2::23", "localhost"]

    /// Chooses the first source that is configured. If that one fails later, no other is tried:
    /// the scaler would act under another identity.
    init(region: String, _ environment: (String) -> String?) throws(ProvisionerError) {
        func value(_ name: String) -> String? {
            environment(name).flatMap { $0.isEmpty ? nil : $0 }
        }
        if let keyID = value("AWS_ACCESS_KEY_ID") {
            guard let secret = value("AWS_SECRET_ACCESS_KEY") else {
                throw .failed("ecs: AWS_ACCESS_KEY_ID is set, but AWS_SECRET_ACCESS_KEY is not")
            }
            self = .environment(
                AWSCredentials(keyID: keyID, secret: secret, token: value("AWS_SESSION_TOKEN")))
            return
        }
        if let tokenFile = value("AWS_WEB_IDENTITY_TOKEN_FILE") {
            self = try Self.webIdentity(tokenFile, region: region, value)
            return
        }
        if let name = value("AWS_PROFILE") ?? value("AWS_DEFAULT_PROFILE") {
            self = .profile(AWSProfile(name, variable: value))
            return
        }
        let ofTask = value("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI").map {
            "http://\(Self.taskAgent)\($0)"
        }
        if let url = ofTask ?? value("AWS_CONTAINER_CREDENTIALS_FULL_URI") {
            guard let endpoint = HTTPEndpoint(url), Self.isTrusted(endpoint) else {
                throw .failed(
                    "ecs: AWS_CONTAINER_CREDENTIALS_\(ofTask == nil ? "FULL" : "RELATIVE")_URI "
                        + "must use https, or lead to loopback or the container agent")
            }
            self = .container(
                endpoint, token: value("AWS_CONTAINER_AUTHORIZATION_TOKEN"),
                tokenFile: value("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"))
            return
        }
        guard value("AWS_EC2_METADATA_DISABLED")?.lowercased() != "true" else {
            throw .failed(
                "ecs: no AWS credentials: give the scaler's task a role, or set "
                    + "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
        }
        let url = value("AWS_EC2_METADATA_SERVICE_ENDPOINT") ?? "http://169.254.169.254"
        guard let endpoint = HTTPEndpoint(url) else {
            throw .failed("ecs: AWS_EC2_METADATA_SERVICE_ENDPOINT is not a URL")
        }
        self = .instance(endpoint)
    }

    func fetch(
        timeMax: Duration, until deadline: NIODeadline, in context: ProvisionerContext
    ) async throws(ProvisionerError) -> AWSCredentials {
        switch self {
        case .environment(let credentials): return credentials
        case .webIdentity(let identity):
            return try await identity.credentials(timeMax: timeMax, until: deadline, in: context)
        case .profile(let profile): return try await profile.credentials()
        case .container(let endpoint, var token, let tokenFile):
            if let tokenFile { token = try await EngineFile.text(tokenFile) }
            // Errors name the endpoint, so it must not contain the path: that is the task's secret.
            var origin = endpoint
            origin.pathPrefix = ""
            var request = EngineRequest(
                "GET", endpoint.pathPrefix, headers: token.map { [("Authorization", $0)] } ?? [])
            request.label = "GET"
            request.secrets = [endpoint.pathPrefix]
            let client = EngineClient(
                "AWS credentials of the container", at: origin, timeMax: timeMax, in: context)
            return try AWSCredentials(
                await client.send(request, until: min(deadline, client.deadline)))
        case .instance(let endpoint):
            let client = EngineClient(
                "AWS credentials of the EC2 instance", at: endpoint, timeMax: timeMax, in: context)
            return try await Self.instanceRole(client, until: min(deadline, client.deadline))
        }
    }

    private static func webIdentity(
        _ tokenFile: String, region: String, _ value: (String) -> String?
    ) throws(ProvisionerError) -> AWSCredentialSource {
        guard let role = value("AWS_ROLE_ARN") else {
            throw .failed("ecs: AWS_WEB_IDENTITY_TOKEN_FILE is set, but AWS_ROLE_ARN is not")
        }
        let url = value("AWS_ENDPOINT_URL_STS") ?? ECSClient.url(of: "sts", in: region)
        guard let endpoint = HTTPEndpoint(url), isTrusted(endpoint) else {
            throw .failed("ecs: AWS_ENDPOINT_URL_STS must use https, or lead to loopback")
        }
        return .webIdentity(
            AWSWebIdentity(
                role: role, session: value("AWS_ROLE_SESSION_NAME") ?? "hokmd",
                tokenFile: tokenFile, endpoint: endpoint))
    }

    private static func instanceRole(
        _ client: EngineClient, until deadline: NIODeadline
    ) async throws(ProvisionerError) -> AWSCredentials {
        let session = EngineRequest(
            "PUT", "/latest/api/token",
            headers: [("x-aws-ec2-metadata-token-ttl-seconds", "21600")])
        let token = try await client.send(session, until: deadline).checked().text
        var request = EngineRequest(
            "GET", "/latest/meta-data/iam/security-credentials/",
            headers: [("x-aws-ec2-metadata-token", token)])
        let roles = try await client.send(request, until: deadline)
        guard roles.status != 404,
            let role = try roles.checked().text.split(whereSeparator: \.isWhitespace).first
        else { throw .failed("ecs: no AWS credentials: this EC2 instance has no role") }
        request.path += role
        return try AWSCredentials(await client.send(request, until: deadline))
    }

    private static func isTrusted(_ endpoint: HTTPEndpoint) -> Bool {
        guard let host = endpoint.host else { return false }
        return endpoint.isTLS || agents.contains(host)
            || Address(host: host, port: 0)?.isLoopback == true
    }
}
