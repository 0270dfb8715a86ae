internal import Core
internal import JSON
internal import NIOCore
internal import Synchronization
internal import URLs

/// The calls of the Docker Engine API that the provisioner uses.
///
/// Each is safe to repeat: names are unique, and a call that finds its work done is answered with
/// 304, 404 or 409. podman serves the same API, but answers 500 where Docker answers 409.
final class DockerAPI: Sendable {
    enum Creation {
        case created(id: String)
        case nameInUse(ProvisionerError)
        case imageMissing(ProvisionerError)
    }

    /// What a container's configuration must allow for.
    struct Dialect {
        let isPodman: Bool
        /// Docker's log drivers that write no files refuse the options for rotation.
        var acceptsLogLimits = true
    }

    private struct Engine {
        /// The prefix of all paths, such as `/v1.41`.
        let versionPrefix: String
        let dialect: Dialect
    }

    let client: EngineClient
    /// Nil until the engine has been asked.
    private let engine = Mutex<Engine?>(nil)

    /// Docker 20.10 has API version 1.41.
    private static let minorVersion = 41
    /// hokmd's image exists for one platform, the one that this program is built for. By default, an engine would
    /// look for an image of the engine's own platform.
    #if arch(x86_64)
        private static let platform = [("platform", "linux/amd64")]
    #else
        private static let platform: [(String, String)] = []
    #endif

    init(_ client: EngineClient) {
        var client = client
        client.classify = { $0.isConflict || $0.refusesLogOption ? .final : $0.standardVerdict }
        self.client = client
    }

    /// The containers that have all these labels, each as `KEY` or `KEY=VALUE`.
    func containers(labels: [String], until deadline: NIODeadline) async throws(ProvisionerError)
        -> [DockerContainer]
    {
        let filters: JSONValue = ["label": .array(labels.map(JSONValue.string))]
        let request = EngineRequest(
            "GET", "/containers/json", query: [("all", "1"), ("filters", filters.description)])
        let response = try await send(request, until: deadline).checked()
        let rows = try response.json().array
        guard let containers = rows?.compactMap(DockerContainer.init),
            containers.count == rows?.count
        else {
            throw response.invalid("is not a list of containers")
        }
        return containers
    }

    func create(_ name: String, until deadline: NIODeadline, body: (Dialect) -> JSONValue)
        async throws(ProvisionerError) -> Creation
    {
        var dialect = try await identifyEngine(until: deadline).dialect
        var request = EngineRequest(
            "POST", "/containers/create", query: [("name", name)] + Self.platform,
            json: body(dialect))
        var response = try await send(request, until: deadline)
        // `GET /info` names the driver, but a filtering proxy need not allow that call.
        if response.refusesLogOption {
            dialect.acceptsLogLimits = false
            request.body = body(dialect).bytes
            response = try await send(request, until: deadline)
        }
        if response.status == 404 { return .imageMissing(response.failure) }
        if response.isConflict { return .nameInUse(response.failure) }
        guard let id = try response.checked().json()["Id"]?.string else {
            throw response.invalid("has no Id")
        }
        return .created(id: id)
    }

    func start(_ id: String, until deadline: NIODeadline) async throws(ProvisionerError) {
        let response = try await send(
            EngineRequest("POST", "\(Self.path(id))/start"), until: deadline)
        if response.status != 304 { try response.checked() }
    }

    /// Returns when the container has ended. The engine kills it after `seconds`.
    func stop(_ id: String, seconds: Int64) async throws(ProvisionerError) {
        var patient = client
        patient.timeMax += .seconds(seconds)
        patient.attemptShare = (patient.timeMax - client.timeMax / 2) / patient.timeMax
        let request = EngineRequest("POST", "\(Self.path(id))/stop", query: [("t", "\(seconds)")])
        let response = try await send(request, with: patient, until: patient.deadline)
        if ![304, 404].contains(response.status) { try response.checked() }
    }

    /// Removes a container with its anonymous volumes. It does nothing if the container runs or is
    /// already being removed.
    func remove(_ id: String, until deadline: NIODeadline) async throws(ProvisionerError) {
        let response = try await send(
            EngineRequest("DELETE", Self.path(id), query: [("v", "1")]), until: deadline)
        if response.status != 404, !response.isConflict { try response.checked() }
    }

    func pull(_ image: ContainerImage, authFile: String?, timeMax: Duration)
        async throws(ProvisionerError)
    {
        var request = EngineRequest(
            "POST", "/images/create", query: [("fromImage", image.description)] + Self.platform)
        request.label = "pull of \(image)"
        if let authFile { try await Self.authorize(&request, from: authFile) }
        var patient = client
        // The engine cancels a pull when its connection closes.
        patient.timeMax = timeMax
        patient.attemptShare = 1
        let response = try await send(request, with: patient, until: patient.deadline).checked()
        // The status is sent before the download. A later failure is the last line of the progress.
        let last = response.http.body.split { $0 == 0x0a || $0 == 0x0d }.last ?? []
        let line = try? JSONValue.parse(Array(last))
        if let error = line?["errorDetail"]?["message"]?.string ?? line?["error"]?.string {
            throw .failed("\(response.label) failed: \(response.loggable(error))")
        }
    }

    /// Adds the registry's credentials from a file with `USER:PASSWORD`.
    private static func authorize(_ request: inout EngineRequest, from file: String)
        async throws(ProvisionerError)
    {
        let parts = try await EngineFile.text(file).split(separator: ":", maxSplits: 1).map(
            String.init)
        guard parts.count == 2 else { throw .failed("docker: \(file) must contain USER:PASSWORD") }
        let json = (["username": .string(parts[0]), "password": .string(parts[1])] as JSONValue)
            .bytes
        let padding = String(repeating: "=", count: (3 - json.count % 3) % 3)
        request.headers.append(("X-Registry-Auth", Base64URL.encode(json) + padding))
        request.secrets.append(parts[1])
    }

    private static func path(_ id: String) -> String { "/containers/\(PercentEncoding.encode(id))" }

    private func send(
        _ request: EngineRequest, with other: EngineClient? = nil, until deadline: NIODeadline
    ) async throws(ProvisionerError) -> EngineResponse {
        var request = request
        request.path = try await identifyEngine(until: deadline).versionPrefix + request.path
        request.isIdempotent = true
        let response = try await (other ?? client).send(request, until: deadline)
        // The engine may have been upgraded to one that refuses the version.
        if response.status == 400 { engine.withLock { $0 = nil } }
        return response
    }

    /// New engines refuse old versions of the API, so the oldest one that they accept is used.
    private func identifyEngine(until deadline: NIODeadline) async throws(ProvisionerError)
        -> Engine
    {
        if let known = engine.withLock({ $0 }) { return known }
        let version = try await client.send(EngineRequest("GET", "/version"), until: deadline)
            .checked().json()
        let oldest = version["MinAPIVersion"]?.string?.split(separator: ".").last
        let prefix = "/v1.\(max(Self.minorVersion, oldest.flatMap { Int($0) } ?? 0))"
        let parts = version["Components"]?.array?.compactMap { $0["Name"]?.string } ?? []
        let found = Engine(
            versionPrefix: prefix, dialect: Dialect(isPodman: parts.contains("Podman Engine")))
        engine.withLock { $0 = found }
        return found
    }
}

extension EngineResponse {
    /// Whether the name is in use, or the container's state forbids the call.
    fileprivate var isConflict: Bool {
        guard status == 500, let cause = try? json()["cause"]?.string else { return status == 409 }
        return ["that name is already in use", "container state improper"].contains(cause)
    }

    fileprivate var refusesLogOption: Bool { !isSuccess && reason.hasPrefix("unknown log opt") }
}
