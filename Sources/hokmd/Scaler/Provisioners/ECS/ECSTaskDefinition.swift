internal import JSON

/// One revision of a task definition. RunTask can't override an image, so another version of the
/// server needs a copy of the definition.
struct ECSTaskDefinition: Sendable {
    let arn: String
    /// The image of the container that runs hokmd.
    let image: ContainerImage
    let isActive: Bool
    private let family: String
    private let document: JSONValue
    private let tags: [JSONValue]
    private let containerIndex: Int

    /// The fields that ECS adds to a definition, and that RegisterTaskDefinition does not take.
    private static let outputFields = [
        "taskDefinitionArn", "revision", "status", "requiresAttributes", "compatibilities",
        "registeredAt", "registeredBy", "deregisteredAt",
    ]

    /// Reads a response to DescribeTaskDefinition or RegisterTaskDefinition.
    init(_ response: EngineResponse, container: String) throws(ProvisionerError) {
        let body = try response.checked().json()
        guard let document = body["taskDefinition"],
            let arn = document["taskDefinitionArn"]?.string,
            let family = document["family"]?.string,
            let containers = document["containerDefinitions"]?.array,
            let index = containers.firstIndex(where: { $0["name"]?.string == container }),
            let image = containers[index]["image"]?.string.flatMap(ContainerImage.init)
        else { throw response.invalid("has no task definition with the container \(container)") }
        self.arn = arn
        self.family = family
        self.image = image
        self.document = document
        isActive = document["status"]?.string == "ACTIVE"
        containerIndex = index
        // Only AWS itself may set these tags.
        tags = (body["tags"]?.array ?? []).filter { $0["key"]?.string?.hasPrefix("aws:") == false }
    }

    /// The family of this revision's copy. Each scaler computes the same name, and the original
    /// family keeps its latest revision.
    func familyOfCopy(with image: ContainerImage) -> String {
        "\(family)-v-\(ECSClient.digest("\(arn) \(image)").prefix(16))"
    }

    /// The parameters of RegisterTaskDefinition.
    func copy(with image: ContainerImage) -> JSONValue {
        var copy = document
        for field in Self.outputFields { copy[field] = nil }
        var containers = document["containerDefinitions"]?.array ?? []
        containers[containerIndex]["image"] = .string(image.description)
        copy["containerDefinitions"] = .array(containers)
        copy["family"] = .string(familyOfCopy(with: image))
        copy["tags"] = tags.isEmpty ? nil : .array(tags)
        return copy
    }
}
