import JSON

/// The ECS API for standalone tasks and the container's credential endpoint, by AWS's API model.
/// Tests/System/Engines/ecs/run has an API that checks the signatures.
struct FakeECS: FakeEngine {
    struct Run {
        var arn: String
        var request: JSONValue
        var status = "RUNNING"
        /// Whether reads show the task yet.
        var isVisible = true
        var containers: JSONValue?

        var isSpot: Bool {
            request["capacityProviderStrategy"]?[0]?["capacityProvider"] == "FARGATE_SPOT"
        }

        /// Such as `subnet-a spot`.
        var place: String {
            let subnet = request["networkConfiguration"]?["awsvpcConfiguration"]?["subnets"]?[0]
            return (subnet?.string ?? "") + (isSpot ? " spot" : "")
        }

        var environment: [JSONValue] {
            request["overrides"]?["containerOverrides"]?[0]?["environment"]?.array ?? []
        }

        func variable(_ name: String) -> String? {
            environment.first { $0["name"]?.string == name }?["value"]?.string
        }

        var json: JSONValue {
            var task: JSONValue = [
                "taskArn": .string(arn), "lastStatus": .string(status),
                "createdAt": 1.798169722049e9,
            ]
            task["overrides"] = request["overrides"]
            task["containers"] = containers
            if isSpot { task["capacityProviderName"] = "FARGATE_SPOT" }
            return task
        }
    }

    var tasks: [Run] = []
    var definitions = FakeTaskDefinitions()
    /// The places without capacity.
    var full: Set<String> = []
    var hidesNewTasks = false
    /// AWS does not document whether a request that started no task uses up its client token.
    var failuresUseTokens = false
    var tokens: [String: (request: JSONValue, task: Int?)] = [:]
    private var generation = 0

    func policy(url: String, folder: String) -> String {
        """
        {type: ecs, cluster: games, taskDefinition: server, subnets: [subnet-a, subnet-b], \
        securityGroups: sg-a, spotPercent: 50, join: "nodes:7946", endpoint: "\(url)"}
        """
    }

    func environment(url: String, folder: String) -> [String: String] {
        [
            "AWS_REGION": "eu-central-1", "AWS_EC2_METADATA_DISABLED": "true",
            "AWS_CONTAINER_CREDENTIALS_FULL_URI": "\(url)/v2/credentials/task",
        ]
    }

    var secrets: [String] {
        ["key-\(generation)", "session-\(generation)", "/v2/credentials/task"]
    }
    var starts: Int { tasks.count }
    var running: [String] {
        tasks.filter { $0.status != "STOPPED" }.compactMap { $0.variable("HOKMD_NAME") }
    }

    func refused(_ message: String) -> MockResponse { Self.error("AccessDeniedException", message) }

    static func error(_ type: String, _ message: String) -> MockResponse {
        MockResponse(400, json: ["__type": .string(type), "message": .string(message)])
    }

    func isMutation(_ request: MockRequest) -> Bool {
        ["RunTask", "StopTask", "RegisterTaskDefinition"].contains(action(request))
    }

    func image(of name: String) -> String? { task(name)?.containers?[1]?["image"]?.string }

    func variables(of name: String) -> [String] {
        task(name)?.environment.map { "\($0["name"]?.string ?? "")=\($0["value"]?.string ?? "")" }
            ?? []
    }

    private func task(_ name: String) -> Run? { tasks.first { $0.variable("HOKMD_NAME") == name } }

    mutating func expireCredentials() { generation += 1 }

    mutating func crash(_ name: String) {
        for index in tasks.indices where tasks[index].variable("HOKMD_NAME") == name {
            tasks[index].status = "STOPPED"
        }
    }

    mutating func respond(to request: MockRequest) -> MockResponse {
        if request.path == "/v2/credentials/task" {
            return MockResponse(
                200,
                json: [
                    "AccessKeyId": "id", "SecretAccessKey": .string(secrets[0]),
                    "Token": .string(secrets[1]), "Expiration": "2099-01-01T00:00:00Z",
                ])
        }
        guard request.header("X-Amz-Security-Token") == secrets[1] else {
            return Self.error("ExpiredTokenException", "The security token is expired")
        }
        let body = request.json
        if action(request) == "DescribeTaskDefinition" {
            return definitions.describe(body["taskDefinition"])
        }
        if action(request) == "RegisterTaskDefinition" { return definitions.register(body) }
        guard body["cluster"] == "games" else {
            return Self.error("ClusterNotFoundException", "Cluster not found.")
        }
        switch action(request) {
        case "RunTask": return run(body)
        case "ListTasks": return list(body)
        case "DescribeTasks": return describe(body["tasks"]?.array ?? [])
        case "StopTask":
            guard let index = visible(body["task"]) else {
                return Self.error("InvalidParameterException", "The referenced task was not found.")
            }
            tasks[index].status = "STOPPED"
            return MockResponse(200, json: ["task": tasks[index].json])
        default: return Self.error("UnknownOperationException", "")
        }
    }

    private func action(_ request: MockRequest) -> Substring? {
        request.header("X-Amz-Target")?.split(separator: ".").last
    }

    private func visible(_ arn: JSONValue?) -> Int? {
        tasks.firstIndex { $0.isVisible && $0.arn == arn?.string }
    }

    private mutating func run(_ body: JSONValue) -> MockResponse {
        guard let token = body["clientToken"]?.string, token.count <= 64,
            ["launchType", "capacityProviderStrategy"].compactMap({ body[$0] }).count == 1
        else { return Self.error("InvalidParameterException", "") }
        if let earlier = tokens[token] {
            guard earlier.request != body else { return outcome(earlier.task) }
            let arns = earlier.task.map { [JSONValue.string(tasks[$0].arn)] } ?? []
            return MockResponse(
                400, json: ["__type": "ConflictException", "resourceIds": .array(arns)])
        }
        let task = Run(
            arn: "arn:task/games/\(starts)", request: body, isVisible: !hidesNewTasks,
            containers: definitions.containers(of: body["taskDefinition"]))
        let index = full.contains(task.place) ? nil : tasks.count
        if index != nil { tasks.append(task) }
        if index != nil || failuresUseTokens { tokens[token] = (body, index) }
        return outcome(index)
    }

    private func outcome(_ index: Int?) -> MockResponse {
        guard let index else {
            let failure: JSONValue = ["reason": "Capacity is unavailable at this time."]
            return MockResponse(200, json: ["tasks": [], "failures": [failure]])
        }
        return MockResponse(200, json: ["tasks": [tasks[index].json], "failures": []])
    }

    private func list(_ body: JSONValue) -> MockResponse {
        let start = body["nextToken"]?.string.flatMap { Int($0) } ?? 0
        let rest = tasks.indices.dropFirst(start).filter {
            let task = tasks[$0]
            return task.isVisible && task.status == "RUNNING"
                && task.request["startedBy"] == body["startedBy"]
        }
        var page: JSONValue = ["taskArns": .array(rest.prefix(2).map { .string(tasks[$0].arn) })]
        if rest.count > 2 { page["nextToken"] = .string("\(rest[2])") }
        return MockResponse(200, json: page)
    }

    private func describe(_ arns: [JSONValue]) -> MockResponse {
        guard (1...100).contains(arns.count) else {
            return Self.error("InvalidParameterException", "Tasks must have 1 to 100 items.")
        }
        let found = arns.compactMap { visible($0) }.map { tasks[$0].json }
        let missing: [JSONValue] = arns.filter { visible($0) == nil }.map {
            ["arn": $0, "reason": "MISSING"]
        }
        return MockResponse(200, json: ["tasks": .array(found), "failures": .array(missing)])
    }
}
