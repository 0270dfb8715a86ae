internal import CSodium
internal import Core
internal import HTTPClient
internal import JSON
internal import NIOCore

/// Sends signed requests about one cluster to the ECS API.
struct ECSClient: Sendable {
    let http: EngineClient
    private let cluster: String
    private let region: String
    private let cache: AWSCredentialCache

    /// The most tasks that DescribeTasks accepts.
    private static let batchMax = 100

    init(_ settings: ECSSettings, in context: ProvisionerContext) throws(ProvisionerError) {
        let regions = ["AWS_REGION", "AWS_DEFAULT_REGION"].compactMap(context.environment)
        guard let region = settings.region ?? regions.first(where: { !$0.isEmpty }),
            ECSSettings.isRegion(region),
            let endpoint = settings.endpoint ?? HTTPEndpoint(Self.url(of: "ecs", in: region))
        else { throw .failed("ecs: no valid region: set region in the policy, or AWS_REGION") }
        var http = EngineClient("ecs", at: endpoint, timeMax: settings.timeMax, in: context)
        http.classify = Self.verdict
        self.http = http
        self.region = region
        cluster = settings.cluster
        // If a renewal hangs, time is left for the request with the former credentials.
        cache = AWSCredentialCache(region: region, timeMax: settings.timeMax / 2, in: context)
    }

    /// The public endpoint of an AWS service.
    static func url(of service: String, in region: String) -> String {
        "https://\(service).\(region).amazonaws.com\(region.hasPrefix("cn-") ? ".cn" : "")"
    }

    /// SHA-256 as 64 hexadecimal digits, for names and tokens of a limited length.
    static func digest(_ text: String) -> String {
        var hash = [UInt8](repeating: 0, count: crypto_hash_sha256_bytes())
        crypto_hash_sha256(&hash, text, UInt64(text.utf8.count))
        return hash.hexText
    }

    /// Sends an action, which must be idempotent, and returns the response whatever its status is.
    func send(
        _ action: String, _ parameters: JSONValue, until deadline: NIODeadline
    ) async throws(ProvisionerError) -> EngineResponse {
        var body = parameters
        body["cluster"] = .string(cluster)
        return try await sendToRegion(action, body, until: deadline)
    }

    /// The same for an action that belongs to no cluster.
    func sendToRegion(
        _ action: String, _ body: JSONValue, until deadline: NIODeadline
    ) async throws(ProvisionerError) -> EngineResponse {
        try await http.send(until: deadline) { attempt throws(ProvisionerError) in
            var request = EngineRequest(
                "POST", "/",
                headers: [
                    ("Content-Type", "application/x-amz-json-1.1"),
                    ("X-Amz-Target", "AmazonEC2ContainerServiceV20141113.\(action)"),
                ], json: body, isIdempotent: true)
            request.label = action
            let credentials = try await cache.credentials(
                at: .now, wereRefused: attempt.renewsCredentials, until: deadline)
            if let token = credentials.token {
                request.headers.append(("X-Amz-Security-Token", token))
            }
            request.awsKey = HTTPClient.AWSKey(
                id: credentials.keyID, secret: credentials.secret, region: region, service: "ecs")
            request.secrets.append(credentials.secret)
            return request
        }
    }

    /// The ARNs of the tasks with this `startedBy` that were not told to stop.
    func listTasks(
        startedBy: String, until deadline: NIODeadline
    ) async throws(ProvisionerError) -> [String] {
        var arns: [String] = []
        var parameters: JSONValue = ["startedBy": .string(startedBy)]
        while true {
            let response = try await send("ListTasks", parameters, until: deadline).checked()
            let page = try response.json()
            guard let listed = page["taskArns"]?.array else {
                throw response.invalid("has no taskArns")
            }
            arns += listed.compactMap(\.string)
            guard let next = page["nextToken"]?.string, !next.isEmpty else { return arns }
            parameters["nextToken"] = .string(next)
        }
    }

    /// Omits the tasks that ECS reports as missing.
    func describeTasks(
        _ arns: [String], until deadline: NIODeadline
    ) async throws(ProvisionerError) -> [ECSTask] {
        var tasks: [ECSTask] = []
        for batch in arns.map(JSONValue.string).batches(of: Self.batchMax) {
            tasks += try ECSTask.all(
                in: await send("DescribeTasks", ["tasks": .array(batch)], until: deadline))
        }
        return tasks
    }

    /// The name of an error, without the namespace that may precede it.
    static func errorType(_ response: EngineResponse) -> Substring? {
        guard !response.isSuccess else { return nil }
        return (try? response.json())?["__type"]?.string?.split(separator: "#").last
    }

    /// AWS reports throttling and expired credentials with status 400.
    private static func verdict(_ response: EngineResponse) -> EngineResponse.Verdict {
        switch errorType(response) {
        case "ThrottlingException", "RequestLimitExceeded": .notExecuted
        case "ExpiredTokenException", "UnrecognizedClientException", "InvalidClientTokenId":
            .unauthorized
        default: response.standardVerdict
        }
    }
}
