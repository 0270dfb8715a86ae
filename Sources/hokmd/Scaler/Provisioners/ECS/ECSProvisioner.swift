internal import JSON
internal import NIOCore
internal import Synchronization

/// Runs each server as a standalone task on AWS Fargate.
///
/// No deployment or scale-in of ECS stops such a task, so a server with rooms is protected without
/// UpdateTaskProtection (docs/decisions/engines.md#ecs).
final class ECSProvisioner: Provisioner {
    private let settings: ECSSettings
    /// Marks the tasks of this hokmd cluster.
    private let startedBy: String
    private let client: Result<ECSClient, ProvisionerError>
    private let known = Mutex(ECSKnownTasks())
    private let configuredVersion = Mutex<String?>(nil)

    private enum Attempt {
        case started(ECSTask)
        case noCapacity(String)
        /// The client token belongs to an earlier request that started no task.
        case tokenUsed
    }

    /// Enough client tokens for a refusal of each placement, and as many ended tasks of one name.
    private static let tokensMax = 64

    init(_ settings: ECSSettings, in context: ProvisionerContext) {
        self.settings = settings
        // ECS allows no dots here, and a cluster's name has no slashes.
        startedBy = "hokmd/" + String(context.cluster.map { $0 == "." ? "/" : $0 })
        client = Result { () throws(ProvisionerError) in try ECSClient(settings, in: context) }
    }

    var defaultVersion: String? { configuredVersion.withLock { $0 } }

    func launch(_ request: LaunchRequest) async throws(ProvisionerError) -> String {
        let deadline = try client.get().http.deadline
        // Client tokens expire within a day, so they only cover the time until a task is listed.
        let existing = try await tasks(until: deadline).first { $0.instance == request.instance }
        if let existing { return existing.place }
        let definition = try await definitions(until: deadline).name(for: request.version)

        var placements = known.withLock { $0.reserve(request.instance, settings) }[...]
        defer { known.withLock { $0.release(request.instance) } }
        // Every scaler uses the same sequence of tokens for a name, whatever placement it tries,
        // and passes a token only if no task runs under it. So at most one task runs.
        var token = 0
        while token < Self.tokensMax, let placement = placements.first {
            switch try await run(
                request, from: definition, at: placement, token: token, until: deadline)
            {
            case .started(let task):
                let hasEnded = known.withLock {
                    $0.record([task], at: .now())
                    return $0.hasEnded(task.arn)
                }
                guard hasEnded else { return task.place }
                token += 1
            case .tokenUsed: token += 1
            case .noCapacity(let reason):
                placements.removeFirst()
                if placements.isEmpty { throw .exhausted("ecs: \(reason)") }
            }
        }
        throw .failed("ecs: RunTask started no task with any client token of \(request.instance)")
    }

    func list() async throws(ProvisionerError) -> [ListedInstance] {
        let deadline = try client.get().http.deadline
        let running = try await tasks(until: deadline)
        // The list is valid even if this fails.
        if let definition = try? await definitions(until: deadline).configured() {
            configuredVersion.withLock { $0 = definition.image.tagOrDigest }
        }
        return running.map {
            ListedInstance(
                id: $0.instance, launchedAt: $0.createdAt, version: $0.versions[settings.container]
            )
        }
    }

    func terminate(_ instance: InstanceID) async throws(ProvisionerError) {
        let client = try client.get()
        let deadline = client.http.deadline
        for task in try await tasks(until: deadline) where task.instance == instance {
            try await client.send(
                "StopTask", ["task": .string(task.arn), "reason": "Removed by the hokmd scaler"],
                until: deadline
            ).checked()
        }
    }

    private func definitions(until deadline: NIODeadline) throws(ProvisionerError) -> ECSDefinitions
    {
        ECSDefinitions(client: try client.get(), settings: settings, deadline: deadline)
    }

    private func tasks(until deadline: NIODeadline) async throws(ProvisionerError) -> [ECSTask] {
        let client = try client.get()
        let listed = try await client.listTasks(startedBy: startedBy, until: deadline)
        // The list lacks tasks that are new, and tasks that drain after SIGTERM.
        let arns = Set(listed + known.withLock { $0.running.map(\.arn) })
        let described = try await client.describeTasks(arns.sorted(), until: deadline)
        return known.withLock {
            $0.record(described, at: .now())
            return $0.running
        }
    }

    private func run(
        _ request: LaunchRequest, from definition: String, at placement: ECSPlacement, token: Int,
        until deadline: NIODeadline
    ) async throws(ProvisionerError) -> Attempt {
        let client = try client.get()
        let response = try await client.send(
            "RunTask", parameters(request, from: definition, at: placement, token: token),
            until: deadline)
        if ECSClient.errorType(response) == "ConflictException" {
            // An earlier launch of this name had another placement or other addresses to join.
            guard let arn = try response.json()["resourceIds"]?[0]?.string else {
                return .tokenUsed
            }
            let task = try await client.describeTasks([arn], until: deadline).first
            return .started(
                task ?? ECSTask(arn: arn, instance: request.instance, placement: placement))
        }
        if !response.isSuccess, Self.isShortage(response.reason) {
            return .noCapacity(response.reason)
        }
        if let task = try ECSTask.all(in: response).first { return .started(task) }
        guard let failure = try response.json()["failures"]?[0]?["reason"]?.string else {
            throw response.invalid("has neither a task nor a failure")
        }
        let reason = response.loggable(failure)
        guard Self.isShortage(reason) else { throw .failed("ecs: RunTask failed: \(reason)") }
        return .noCapacity(reason)
    }

    /// Fargate has no error code for a lack of capacity or an exhausted quota, only a text.
    private static func isShortage(_ reason: String) -> Bool {
        reason.hasPrefix("Capacity is unavailable")
            || Set(reason.split(separator: " ")).isSuperset(of: ["reached", "limit"])
    }

    private func parameters(
        _ request: LaunchRequest, from definition: String, at placement: ECSPlacement, token: Int
    ) -> JSONValue {
        func pairs(_ key: String, _ values: [(String, String)]) -> JSONValue {
            .array(values.map { [key: .string($0.0), "value": .string($0.1)] })
        }
        let name = request.instance.name
        var variables = [(ECSTask.nameVariable, name), (ECSTask.zoneVariable, placement.subnet)]
        if placement.isSpot { variables.append(("HOKMD_SPOT", "true")) }
        let join = request.join + settings.join
        if !join.isEmpty { variables.append(("HOKMD_JOIN", join.joined(separator: ","))) }
        let container: JSONValue = [
            "name": .string(settings.container),
            "environment": pairs("name", variables + request.optionVariables),
        ]
        let network: JSONValue = [
            "subnets": [.string(placement.subnet)],
            "securityGroups": .array(settings.securityGroups.map(JSONValue.string)),
            "assignPublicIp": settings.hasPublicAddress ? "ENABLED" : "DISABLED",
        ]
        let labels = request.labels.merging(["instance": name]) { _, own in own }
        var parameters: JSONValue = [
            "taskDefinition": .string(definition),
            "startedBy": .string(startedBy),
            "clientToken": .string(ECSClient.digest("\(startedBy) \(name) \(token)")),
            "networkConfiguration": ["awsvpcConfiguration": network],
            "overrides": ["containerOverrides": [container]],
            "propagateTags": "TASK_DEFINITION",
            "tags": pairs("key", labels.map { ("hokmd:\($0.key)", $0.value) }.sorted { $0 < $1 }),
        ]
        if placement.isSpot {
            parameters["capacityProviderStrategy"] = [
                ["capacityProvider": .string(ECSPlacement.spotProvider), "weight": 1]
            ]
        } else {
            parameters["launchType"] = "FARGATE"
        }
        return parameters
    }
}
