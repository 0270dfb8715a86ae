internal import JSON
internal import NIOCore

/// Finds or registers the task definition of a version, during one call of the provisioner.
struct ECSDefinitions: Sendable {
    let client: ECSClient
    let settings: ECSSettings
    let deadline: NIODeadline

    /// The definition that the policy names.
    func configured() async throws(ProvisionerError) -> ECSTaskDefinition {
        try ECSTaskDefinition(
            await describe(settings.taskDefinition), container: settings.container)
    }

    /// The value of RunTask's `taskDefinition` for a version, or for the default.
    func name(for version: String?) async throws(ProvisionerError) -> String {
        guard let version else { return settings.taskDefinition }
        let original = try await configured()
        let image = try original.image.with(tagOrDigest: version)
        guard image != original.image else { return original.arn }
        let found = try await describe(original.familyOfCopy(with: image))
        // ECS has no error code of its own for an unknown family.
        if ECSClient.errorType(found) != "ClientException" {
            let copy = try ECSTaskDefinition(found, container: settings.container)
            if copy.isActive { return copy.arn }
        }
        // A repetition only adds an equal revision.
        let response = try await client.sendToRegion(
            "RegisterTaskDefinition", original.copy(with: image), until: deadline)
        return try ECSTaskDefinition(response, container: settings.container).arn
    }

    private func describe(_ name: String) async throws(ProvisionerError) -> EngineResponse {
        try await client.sendToRegion(
            "DescribeTaskDefinition", ["taskDefinition": .string(name), "include": ["TAGS"]],
            until: deadline)
    }
}
