internal import Core
internal import JSON
internal import NIOCore
internal import Synchronization
internal import URLs

/// Runs each server as a job of its own, which is dispatched or copied from a parameterized Nomad job.
/// Unlike an allocation of a group with a count, such a job can be given a name and can be stopped
/// alone.
final class NomadProvisioner: Provisioner {
    private let parent: String
    private let cluster: String
    private let spreads: Bool
    private let client: Result<NomadClient, ProvisionerError>
    /// The `version` in the metadata of the parameterized job, which a dispatch may override.
    private let parentVersion = Mutex<String?>(nil)
    private let spreadLaunches = CallQueue()

    private struct Job {
        let id: String
        let server: ListedInstance
        /// The Raft index of its creation.
        let index: Int
        let hasEnded: Bool
    }

    init(_ settings: NomadSettings, in context: ProvisionerContext) {
        parent = settings.job
        cluster = context.cluster
        spreads = settings.spreads
        client = Result { () throws(ProvisionerError) in try NomadClient(settings, in: context) }
    }

    var defaultVersion: String? { parentVersion.withLock { $0 } }

    /// The start of the ids that Nomad gives to dispatched jobs. Copies have it too, so that a scaler
    /// lists the same servers with and without `spread`.
    private var childPrefix: String { "\(parent)/dispatch-" }

    func launch(_ request: LaunchRequest) async throws(ProvisionerError) -> String {
        let deadline = try client.get().http.deadline
        guard spreads else { return try await launch(request, until: deadline) }
        // Each launch must see where Nomad has placed the one before it.
        return try await spreadLaunches.run { () throws(ProvisionerError) in
            try await self.launch(request, until: deadline)
        }
    }

    private func launch(
        _ request: LaunchRequest, until deadline: NIODeadline
    ) async throws(ProvisionerError) -> String {
        do throws(ProvisionerError) {
            return try await start(request, until: deadline)
        } catch {
            // A job that does not take `options` runs servers with its own settings alone.
            guard Array(request.options.keys) == [LaunchRequest.inheritedOption],
                error.description.split(separator: " ").contains("unpermitted")
            else { throw error }
            var plain = request
            plain.options = [:]
            return try await start(plain, until: deadline)
        }
    }

    private func start(
        _ request: LaunchRequest, until deadline: NIODeadline
    ) async throws(ProvisionerError) -> String {
        let client = try client.get()
        let known = try await jobs(until: deadline)
        let earlier = known.filter { $0.server.id == request.instance }
        if let job = earlier.first(where: { !$0.hasEnded }) { return "job \(job.id)" }
        // An ended job keeps its id and its token until Nomad collects it. A scaler that has lost its
        // state may use the name again before that.
        let lastIndex = earlier.map(\.index).max() ?? 0
        let name = JSONValue.string(request.instance.name)
        var meta: JSONValue = [
            "name": name, "cluster": .string(cluster),
            "join": .string(request.join.joined(separator: ",")),
        ]
        meta["version"] = request.version.map(JSONValue.string)
        if !request.options.isEmpty {
            meta["options"] = .string(request.optionAssignments.joined(separator: " "))
        }
        if spreads {
            let id = "\(childPrefix)\(request.instance)-\(cluster)-\(lastIndex)"
            try await NomadPlacement(client: client, deadline: deadline)
                .register(id, from: parent, meta: meta, beside: Set(known.map(\.id)))
            return "job \(id)"
        }
        let token = "\(cluster):\(request.instance):\(lastIndex)"
        let dispatch = EngineRequest(
            "POST", "/v1/job/\(parent)/dispatch", query: [("idempotency_token", token)],
            json: ["Meta": meta, "IdPrefixTemplate": name], isIdempotent: true)
        let response = try await client.send(dispatch, until: deadline)
        guard let id = try response.json()["DispatchedJobID"]?.string else {
            throw response.invalid("has no DispatchedJobID")
        }
        // Nomad does not compare the tokens of dispatches that it handles at the same moment. Every
        // scaler keeps the oldest job. If this fails, the second server of a name ends by itself.
        let all = (try? await running(request.instance, until: deadline)) ?? []
        for job in all.dropFirst() { try? await stop(job, until: deadline) }
        return "job \(all.first?.id ?? id)"
    }

    func list() async throws(ProvisionerError) -> [ListedInstance] {
        let client = try client.get()
        let deadline = client.http.deadline
        let placement = NomadPlacement(client: client, deadline: deadline)
        let leaving = spreads ? try await placement.jobsOnDrainingClients() : []
        return try await jobs(until: deadline).filter { !$0.hasEnded }.map { job in
            var server = job.server
            server.mustLeave = leaving.contains(job.id)
            return server
        }
    }

    func terminate(_ instance: InstanceID) async throws(ProvisionerError) {
        let deadline = try client.get().http.deadline
        for job in try await running(instance, until: deadline) {
            try await stop(job, until: deadline)
        }
    }

    /// The job is not purged, so that operators can still read its log.
    private func stop(_ job: Job, until deadline: NIODeadline) async throws(ProvisionerError) {
        let request = EngineRequest("DELETE", "/v1/job/\(PercentEncoding.encode(job.id))")
        _ = try await client.get().send(request, until: deadline)
    }

    /// The jobs of one server that have not ended, the oldest first.
    private func running(
        _ instance: InstanceID, until deadline: NIODeadline
    ) async throws(ProvisionerError) -> [Job] {
        try await jobs(until: deadline).filter { $0.server.id == instance && !$0.hasEnded }
            .sorted { $0.index < $1.index }
    }

    /// The jobs of this cluster's servers, including those that have ended.
    private func jobs(until deadline: NIODeadline) async throws(ProvisionerError) -> [Job] {
        let stubs = try await client.get().list(
            "/v1/jobs", [("prefix", parent), ("meta", "true")], until: deadline)
        var jobs: [Job] = []
        for stub in stubs {
            let version = stub["Meta"]?["version"]?.string
            if stub["ID"]?.string == parent { parentVersion.withLock { $0 = version } }
            // Other jobs may begin with the parent's name too, and Nomad omits an empty `Meta`.
            if stub["ID"]?.string?.hasPrefix(childPrefix) == false { continue }
            guard let id = stub["ID"]?.string, let status = stub["Status"]?.string,
                let index = stub["CreateIndex"]?.int, let meta = stub["Meta"]
            else {
                throw .invalidOutput(
                    "nomad: a listed job lacks ID, Status, CreateIndex or Meta; "
                        + "hokmd needs Nomad 1.6")
            }
            guard meta["cluster"]?.string == cluster else { continue }
            let server = ListedInstance(
                id: InstanceID(meta["name"]?.string ?? id),
                launchedAt: stub["SubmitTime"]?.int.map {
                    Moment(milliseconds: Int64($0 / 1_000_000))
                }, version: version)
            // A job is dead as soon as it is told to stop, while its server may still be draining.
            let isRunning = (stub["JobSummary"]?["Summary"]?.members ?? []).contains {
                ($0.value["Running"]?.int ?? 0) > 0
            }
            jobs.append(
                Job(id: id, server: server, index: index, hasEnded: status == "dead" && !isRunning))
        }
        return jobs
    }
}
