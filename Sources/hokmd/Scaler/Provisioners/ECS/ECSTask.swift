internal import Core
internal import JSON

/// What the provisioner needs to know of an ECS task.
struct ECSTask: Equatable, Sendable {
    var arn: String
    var instance: InstanceID
    var placement: ECSPlacement
    var createdAt: Moment?
    /// Whether its containers have exited. A task that was told to stop may still be draining.
    var hasEnded = false
    /// The version of each container's image, by the container's name.
    var versions: [String: String] = [:]

    static let nameVariable = "HOKMD_NAME"
    static let zoneVariable = "HOKMD_ZONE"

    /// Where the server runs, for the audit log.
    var place: String { placement.isSpot ? "\(arn) (Spot)" : arn }

    /// The tasks in a response to RunTask or DescribeTasks.
    static func all(in response: EngineResponse) throws(ProvisionerError) -> [ECSTask] {
        guard let values = try response.checked().json()["tasks"]?.array else {
            throw response.invalid("has no tasks")
        }
        let tasks = values.compactMap(ECSTask.init)
        guard tasks.count == values.count else {
            throw response.invalid("has a task without taskArn")
        }
        return tasks
    }
}

extension ECSTask {
    private init?(_ value: JSONValue) {
        guard let arn = value["taskArn"]?.string else { return nil }
        // Overrides are part of the task from its creation on, and can't be edited as tags can.
        let variables = (value["overrides"]?["containerOverrides"]?.array ?? []).flatMap {
            $0["environment"]?.array ?? []
        }
        func variable(_ name: String) -> String? {
            variables.first { $0["name"]?.string == name }?["value"]?.string
        }
        let seconds = value["createdAt"]?.double.flatMap { UInt32(exactly: $0.rounded(.down)) }
        self.init(
            arn: arn, instance: InstanceID(variable(Self.nameVariable) ?? arn),
            placement: ECSPlacement(
                subnet: variable(Self.zoneVariable) ?? "",
                isSpot: value["capacityProviderName"]?.string == ECSPlacement.spotProvider),
            createdAt: seconds.map { Moment(seconds: Int64($0)) },
            hasEnded: ["DEPROVISIONING", "STOPPED", "DELETED"].contains(value["lastStatus"]?.string)
        )
        for container in value["containers"]?.array ?? [] {
            guard let name = container["name"]?.string else { continue }
            versions[name] = container["image"]?.string.flatMap(ContainerImage.init)?.tagOrDigest
        }
    }
}

/// The subnet of a task, and the kind of capacity that it runs on.
struct ECSPlacement: Equatable, Sendable {
    var subnet: String
    var isSpot: Bool

    static let spotProvider = "FARGATE_SPOT"

    /// The placements to try for one more server, the best first.
    ///
    /// The emptiest subnet comes first even if it has no Spot capacity, because rooms need a copy
    /// in another zone.
    static func candidates(beside others: [ECSPlacement], _ settings: ECSSettings) -> [ECSPlacement]
    {
        let spotCount = others.count(where: \.isSpot)
        let triesSpot = (spotCount + 1) * 100 <= (others.count + 1) * settings.spotPercent
        let kinds = triesSpot ? [true, false] : [false]
        func servers(in subnet: String) -> Int { others.count { $0.subnet == subnet } }
        return settings.subnets.sorted { servers(in: $0) < servers(in: $1) }.flatMap { subnet in
            kinds.map { ECSPlacement(subnet: subnet, isSpot: $0) }
        }
    }
}
