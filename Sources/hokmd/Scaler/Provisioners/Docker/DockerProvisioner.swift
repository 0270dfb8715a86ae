internal import Core
internal import NIOCore

/// Runs each server in a container of one Docker or podman engine.
///
/// The container's name makes a launch idempotent, because the engine allows it only once. Its
/// labels mark it as this cluster's: no other container is started, stopped or removed.
struct DockerProvisioner: Provisioner {
    private let settings: DockerSettings
    private let cluster: String
    private let scope: String
    /// A failure if the environment names no valid engine.
    private let api: Result<DockerAPI, ProvisionerError>
    /// True for an engine on a Unix socket.
    let launchesOnThisMachine: Bool

    /// No launch is going to start a container of this age: it is the longest possible `timeout`.
    private static let abandonedAfter = Duration.seconds(600)
    /// How long the removal of ended containers may delay a list. The next list continues it.
    private static let cleanUpTimeMax = TimeAmount.seconds(2)

    init(_ settings: DockerSettings, in context: ProvisionerContext) {
        self.settings = settings
        cluster = context.cluster
        scope = settings.scope ?? context.cluster
        launchesOnThisMachine = (try? settings.endpoint(context.environment))?.host == nil
        api = Result { () throws(ProvisionerError) in
            let endpoint = try settings.endpoint(context.environment)
            return DockerAPI(
                EngineClient(
                    "docker", at: endpoint, tls: settings.tls, timeMax: settings.timeMax,
                    in: context))
        }
    }

    var defaultVersion: String? { settings.image.effectiveTag }

    func launch(_ request: LaunchRequest) async throws(ProvisionerError) -> String {
        precondition(request.instance.isPlain, "invalid server name: \(request.instance)")
        let api = try api.get()
        var deadline = api.client.deadline
        let place = "container \(name(of: request.instance))"
        var attempt = 1
        while true {
            switch try await create(request, until: &deadline) {
            case .created(let id):
                try await api.start(id, until: deadline)
                return place
            case .imageMissing(let error): throw error
            case .nameInUse(let error):
                if try await resume(request.instance, until: deadline) { return place }
                // The engine holds the name while it creates or removes a container.
                guard let wait = api.client.backOff.wait(after: attempt, retryAfter: nil, jitter: 1)
                else { throw error }
                await api.client.pause(wait)
                attempt += 1
            }
        }
    }

    /// A container that was only created is not listed. So a scaler that takes over repeats the
    /// launch, which starts it.
    func list() async throws(ProvisionerError) -> [ListedInstance] {
        let api = try api.get()
        let all = try await containers(of: nil, until: api.client.deadline)
        let deadline = NIODeadline.now() + Self.cleanUpTimeMax
        for container in leftovers(among: all) {
            // The list is valid even if the removal fails.
            try? await api.remove(container.id, until: deadline)
        }
        return all.filter { $0.state == .running }.map {
            ListedInstance(id: $0.instance, launchedAt: $0.createdAt, version: $0.version)
        }
    }

    func terminate(_ instance: InstanceID) async throws(ProvisionerError) {
        let api = try api.get()
        // The log of a server that failed is the only place with the reason. `list` removes it later.
        for container in try await containers(of: instance, until: api.client.deadline)
        where container.state != .failed {
            try await api.stop(container.id, seconds: settings.template.stopSeconds)
            try await api.remove(container.id, until: api.client.deadline)
        }
    }

    /// If the image of a version is neither available nor required, the configured one is used.
    /// Otherwise the scaler, which asks for the former version after failed launches, could launch
    /// nothing.
    private func create(_ request: LaunchRequest, until deadline: inout NIODeadline)
        async throws(ProvisionerError) -> DockerAPI.Creation
    {
        if request.isVersionRequired, let version = request.version {
            return try await create(request, from: settings.image.tagged(version), until: &deadline)
        }
        if let former = try? request.version.map(settings.image.tagged), former != settings.image {
            let creation = try await create(request, from: former, until: &deadline)
            guard case .imageMissing = creation else { return creation }
        }
        return try await create(request, from: settings.image, until: &deadline)
    }

    private func create(
        _ request: LaunchRequest, from image: ContainerImage, until deadline: inout NIODeadline
    ) async throws(ProvisionerError) -> DockerAPI.Creation {
        let api = try api.get()
        let name = name(of: request.instance)
        let body = { (dialect: DockerAPI.Dialect) in
            settings.template.body(
                for: request, image: image, cluster: cluster, scope: scope, dialect: dialect)
        }
        let creation = try await api.create(name, until: deadline, body: body)
        guard case .imageMissing = creation, let timeMax = settings.pullTimeMax else {
            return creation
        }
        do {
            defer { deadline = api.client.deadline }
            try await api.pull(image, authFile: settings.registryAuthFile, timeMax: timeMax)
        } catch {
            return .imageMissing(error)
        }
        return try await api.create(name, until: deadline, body: body)
    }

    /// Completes an earlier launch, or removes the ended container that has the name.
    ///
    /// - Returns: whether the server runs now.
    private func resume(_ instance: InstanceID, until deadline: NIODeadline)
        async throws(ProvisionerError) -> Bool
    {
        guard let container = try await containers(of: instance, until: deadline).first else {
            return false
        }
        switch container.state {
        case .running: return true
        case .created:
            try await api.get().start(container.id, until: deadline)
            return true
        case .failed, .ended, .removing:
            try await api.get().remove(container.id, until: deadline)
            return false
        }
    }

    private func leftovers(among all: [DockerContainer]) -> [DockerContainer] {
        let failed = all.filter { $0.state == .failed }
            .sorted { ($0.createdAt, $0.instance) < ($1.createdAt, $1.instance) }
        let unused = all.filter {
            $0.state == .ended
                || $0.state == .created && Moment.now - $0.createdAt > Self.abandonedAfter
        }
        return unused + failed.dropLast(settings.failedKept)
    }

    /// The containers of one server, or of all.
    private func containers(of instance: InstanceID?, until deadline: NIODeadline)
        async throws(ProvisionerError) -> [DockerContainer]
    {
        let labels = [
            "\(DockerContainer.scopeLabel)=\(scope)",
            DockerContainer.instanceLabel + (instance.map { "=\($0)" } ?? ""),
        ]
        return try await api.get().containers(labels: labels, until: deadline)
    }

    /// The engine allows only ASCII letters, digits and `-_.`, with a letter or digit first.
    private func name(of instance: InstanceID) -> String {
        let plain = "\(scope)-\(instance)".map {
            $0.isASCII && ($0.isLetter || $0.isNumber || "_.".contains($0)) ? $0 : "-"
        }
        return String(plain.drop { "-_.".contains($0) })
    }
}
