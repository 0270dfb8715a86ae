import Core
import JSON
import Policy

@testable import Scaler

/// A model of the Docker Engine API, with the statuses and messages of Docker 20.10 or podman 4.3.
struct FakeDocker: FakeEngine {
    struct Container {
        var id: String
        var name: String
        var config: JSONValue
        var state = "created"
        var exitCode = 0
        var created = Moment.now.milliseconds / 1000

        var instance: String? { config["Labels"]?["hokmd.instance"]?.string }

        var row: JSONValue {
            [
                "Id": .string(id), "Names": [.string("/\(name)")], "Created": .int(created),
                "Labels": config["Labels"] ?? [:], "State": .string(state),
                "Status": .string(
                    state == "exited" ? "Exited (\(exitCode)) 1 second ago" : "Up 1 second"),
            ]
        }

        func has(label filter: String) -> Bool {
            (config["Labels"]?.members ?? []).contains {
                [$0.key, "\($0.key)=\($0.value.string ?? "")"].contains(filter)
            }
        }
    }

    /// The policy's keys besides those for the engine and the registry.
    var keys = "image: 'hokmd:0.2.0'"
    var containers: [Container] = []
    var images: Set<String> = []
    var registry: Set<String> = ["hokmd:0.1.0", "hokmd:0.2.0", "hokmd:next"]
    var apiVersions = 12...41
    var isPodman = false
    var logDriver = "json-file"
    /// That of the engine's machine. All images are for amd64.
    var platform = "linux/amd64"
    private(set) var conflicts = 0
    private(set) var starts = 0
    private var creations = 0
    private var isRenewed = false

    /// The registry's password, and the header that contains it.
    var secrets: [String] {
        isRenewed
            ? ["second:??>>", "eyJ1c2VybmFtZSI6Im1lIiwicGFzc3dvcmQiOiJzZWNvbmQ6Pz8-PiJ9"]
            : ["first-password", "eyJ1c2VybmFtZSI6Im1lIiwicGFzc3dvcmQiOiJmaXJzdC1wYXNzd29yZCJ9"]
    }
    var files: [String: String] { ["auth": "me:\(secrets[0])\n"] }
    var running: [String] { containers.filter { $0.state == "running" }.compactMap(\.instance) }

    func policy(url: String, folder: String) -> String {
        "{type: docker, host: '\(url)', registryAuthFile: \(folder)/auth, \(keys)}"
    }

    func image(of name: String) -> String? {
        containers.first { $0.instance == name }?.config["Image"]?.string
    }

    func variables(of name: String) -> [String] {
        containers.first { $0.instance == name }?.config["Env"]?.array?.compactMap(\.string) ?? []
    }

    mutating func crash(_ name: String) {
        for index in containers.indices where containers[index].instance == name {
            (containers[index].state, containers[index].exitCode) = ("exited", 137)
        }
    }

    /// Only the registry has credentials, so the next launch has to pull again.
    mutating func expireCredentials() {
        isRenewed.toggle()
        images = []
    }

    mutating func respond(to request: MockRequest) -> MockResponse {
        let parts = request.path.split(separator: "/").map(String.init)
        if parts == ["version"] {
            return MockResponse(
                200,
                json: [
                    "MinAPIVersion": .string("1.\(apiVersions.lowerBound)"),
                    "Components": [["Name": .string(isPodman ? "Podman Engine" : "Engine")]],
                ])
        }
        guard let version = Int(parts[0].dropFirst("v1.".count)), apiVersions.contains(version)
        else {
            return error(400, "client version \(parts[0]) is not supported")
        }
        switch (request.method, parts[1], parts[2]) {
        case ("GET", "containers", "json"): return list(request.query)
        case ("POST", "containers", "create"): return create(request)
        case ("POST", "images", "create"): return pull(request)
        default:
            guard let index = containers.firstIndex(where: { $0.id == parts[2] }) else {
                return error(404, "No such container: \(parts[2])")
            }
            return change(index, request.method, parts.dropFirst(3).joined())
        }
    }

    private func list(_ query: [String: String]) -> MockResponse {
        let filters = try? JSONValue.parse(Array(query["filters", default: ""].utf8))
        let labels = filters?["label"]?.array?.compactMap(\.string) ?? []
        let found = containers.filter {
            labels.allSatisfy($0.has) && (query["all"] == "1" || $0.state == "running")
        }
        return MockResponse(200, json: .array(found.reversed().map(\.row)))
    }

    private mutating func create(_ request: MockRequest) -> MockResponse {
        let (name, config) = (request.query["name"] ?? "", request.json)
        let image = config["Image"]?.string ?? ""
        guard images.contains(image) else { return error(404, "No such image: \(image)") }
        if isPodman, let option = Self.tmpfsOptions(config).first(where: { $0.hasPrefix("uid=") }) {
            return error(500, "container create: unknown mount option \"\(option)\"")
        }
        if !isPodman, !["json-file", "local"].contains(logDriver),
            let option = config["HostConfig"]?["LogConfig"]?["Config"]?.members?.first
        {
            return error(400, "unknown log opt '\(option.key)' for \(logDriver) log driver")
        }
        guard !containers.contains(where: { $0.name == name }) else {
            return conflict(
                "Conflict. The container name \"/\(name)\" is already in use",
                cause: "that name is already in use")
        }
        creations += 1
        containers.append(Container(id: "c\(creations)", name: name, config: config))
        return MockResponse(201, json: ["Id": .string("c\(creations)"), "Warnings": []])
    }

    private mutating func pull(_ request: MockRequest) -> MockResponse {
        guard request.header("X-Registry-Auth") == secrets[1] else {
            return error(500, "unauthorized: authentication required")
        }
        let image = request.query["fromImage"] ?? ""
        guard registry.contains(image) else { return error(404, "manifest for \(image) not found") }
        guard request.query["platform", default: platform] == "linux/amd64" else {
            return error(404, "no matching manifest for \(platform) in the manifest list entries")
        }
        images.insert(image)
        return MockResponse(
            200, text: "{\"status\":\"Pulling\"}\r\n{\"status\":\"Downloaded\"}\r\n")
    }

    private mutating func change(_ index: Int, _ method: String, _ verb: String) -> MockResponse {
        switch (method, verb, containers[index].state == "running") {
        case ("POST", "start", true), ("POST", "stop", false): return MockResponse(304)
        case ("POST", "start", false):
            if !isPodman, Self.tmpfsOptions(containers[index].config).contains("U") {
                return error(500, "invalid tmpfs option [\"U\"]")
            }
            containers[index].state = "running"
            starts += 1
        case ("POST", "stop", true): containers[index].state = "exited"
        case ("DELETE", "", true):
            return conflict(
                "You cannot remove a running container", cause: "container state improper")
        case ("DELETE", "", false): containers.remove(at: index)
        default: return error(400, "page not found")
        }
        return MockResponse(204)
    }

    private static func tmpfsOptions(_ config: JSONValue) -> [Substring] {
        let mounts = config["HostConfig"]?["Tmpfs"]?.members ?? []
        return mounts.compactMap(\.value.string).flatMap { $0.split(separator: ",") }
    }

    private mutating func conflict(_ message: String, cause: String) -> MockResponse {
        conflicts += 1
        guard isPodman else { return error(409, message) }
        return MockResponse(500, json: ["cause": .string(cause), "message": .string(message)])
    }

    private func error(_ status: Int, _ message: String) -> MockResponse {
        MockResponse(status, json: ["message": .string(message)])
    }
}
