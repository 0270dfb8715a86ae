import JSON

/// The task definitions of `FakeECS`, which belong to no cluster.
struct FakeTaskDefinitions {
    /// The parameters of each registration, the oldest first.
    var registered: [JSONValue] = [
        [
            "family": "server", "cpu": "256",
            "containerDefinitions": [
                ["name": "logs", "image": "logs:1"], ["name": "hokmd", "image": "hokmd:0.2.0"],
            ],
            "tags": [["key": "aws:cloudformation:stack-name"], ["key": "team"]],
        ]
    ]

    func containers(of name: JSONValue?) -> JSONValue? {
        index(of: name).flatMap { registered[$0]["containerDefinitions"] }
    }

    func describe(_ name: JSONValue?) -> MockResponse {
        guard let index = index(of: name) else {
            return FakeECS.error("ClientException", "Unable to describe task definition.")
        }
        var definition = registered[index]
        definition["taskDefinitionArn"] = arn(index)
        definition["status"] = "ACTIVE"
        definition["tags"] = nil
        return MockResponse(
            200, json: ["taskDefinition": definition, "tags": registered[index]["tags"] ?? []])
    }

    mutating func register(_ parameters: JSONValue) -> MockResponse {
        registered.append(parameters)
        return describe(parameters["family"])
    }

    private func arn(_ index: Int) -> JSONValue { .string("arn:task-definition/\(index)") }

    private func index(of name: JSONValue?) -> Int? {
        registered.indices.last { registered[$0]["family"] == name || arn($0) == name }
    }
}
