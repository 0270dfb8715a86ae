internal import JSON
internal import NIOCore
internal import Policy
internal import Synchronization

/// Runs each server as a dispatched instance of a parameterized Nomad job. Unlike an allocation of
/// a group with a count, such a job can be given a name and can be stopped alone.
final class NomadProvisioner: Provisioner {
    private let parent: String
    private let cluster: String
    private let client: Result<NomadClient, ProvisionerError>
    /// The `version` in the metadata of the parameterized job, which a dispatch may override.
    private let parentVersion = Mutex<String?>(nil)

    private struct Job {
        let id: String
        let server: ListedInstance
        /// The Raft index of its creation.
        let index: Int
        let hasEnded: Bool
    }

    /// The jobs in one response, about 1 KiB each.
    private static let pageSize = 200

    init(_ settings: NomadSettings, in context: ProvisionerContext) {
        parent = settings.job
        cluster = context.cluster
        client = Result { () throws(ProvisionerError) in try NomadClient(settings, in: context) }
    }

    var defaultVersion: String? { parentVersion.withLock { $0 } }

    func launch(_ request: LaunchRequest) async throws(ProvisionerError) -> String {
        do throws(ProvisionerError) {
            return try await dispatch(request)
        } catch {
            // A job that does not take `options` runs servers with its own settings alone.
            guard Array(request.options.keys) == [LaunchRequest.inheritedOption],
                error.description.split(separator: " ").contains("unpermitted")
            else { throw error }
            var plain = request
            plain.options = [:]
            return try await dispatch(plain)
        }
    }

    private func dispatch(_ request: LaunchRequest) async throws(ProvisionerError) -> String {
        let client = try client.get()
        let deadline = client.http.deadline
        let earlier = try await jobs(until: deadline).filter { $0.server.id == request.instance }
        if let job = earlier.first(where: { !$0.hasEnded }) { return "job \(job.id)" }
        // An ended job keeps its token until Nomad collects it. A scaler that has lost its state
        // may use the name again before that.
        let token = "\(cluster):\(request.instance):\(earlier.map(\.index).max() ?? 0)"
        let name = JSONValue.string(request.instance.name)
        var meta: JSONValue = [
            "name": name, "cluster": .string(cluster),
            "join": .string(request.join.joined(separator: ",")),
        ]
        meta["version"] = request.version.map(JSONValue.string)
        if !request.options.isEmpty {
            meta["options"] = .string(request.optionAssignments.joined(separator: " "))
        }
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
        try await jobs(until: client.get().http.deadline).filter { !$0.hasEnded }.map(\.server)
    }

    func terminate(_ instance: InstanceID) async throws(ProvisionerError) {
        let deadline = try client.get().http.deadline
        for job in try await running(instance, until: deadline) {
            try await stop(job, until: deadline)
        }
    }

    /// The job is not purged, so that operators can still read its log.
    private func stop(_ job: Job, until deadline: NIODeadline) async throws(ProvisionerError) {
        let request = EngineRequest("DELETE", "/v1/job/\(EngineRequest.escape(job.id))")
        _ = try await client.get().send(request, until: deadline)
    }

    /// The jobs of one server that have not ended, the oldest first.
    private func running(
        _ instance: InstanceID, until deadline: NIODeadline
    ) async throws(ProvisionerError) -> [Job] {
        try await jobs(until: deadline).filter { $0.server.id == instance && !$0.hasEnded }
            .sorted { $0.index < $1.index }
    }

    /// The dispatched jobs of this cluster, including those that have ended.
    private func jobs(until deadline: NIODeadline) async throws(ProvisionerError) -> [Job] {
        let query = [
            ("prefix", parent), ("meta", "true"), ("per_page", "\(Self.pageSize)"),
        ]
        var request = EngineRequest("GET", "/v1/jobs", query: query)
        var jobs: [Job] = []
        while true {
            let response = try await client.get().send(request, until: deadline)
            jobs += try page(response)
            guard let next = response.http.header("X-Nomad-NextToken"), !next.isEmpty else {
                return jobs
            }
            request.query = query + [("next_token", next)]
        }
    }

    private func page(_ response: EngineResponse) throws(ProvisionerError) -> [Job] {
        guard let stubs = try response.json().array else { throw response.invalid("is not a list") }
        var jobs: [Job] = []
        for stub in stubs {
            guard let id = stub["ID"]?.string, let status = stub["Status"]?.string,
                let index = stub["CreateIndex"]?.int, let meta = stub["Meta"]
            else {
                throw response.invalid(
                    "has a job without ID, Status, CreateIndex or Meta; hokmd needs Nomad 1.6")
            }
            let version = meta["version"]?.string
            if id == parent { parentVersion.withLock { $0 = version } }
            guard id.hasPrefix("\(parent)/dispatch-"), meta["cluster"]?.string == cluster else {
                continue
            }
            let server = ListedInstance(
                id: InstanceID(meta["name"]?.string ?? id),
                launchedAt: stub["SubmitTime"]?.int.map {
                    Moment(milliseconds: Int64($0 / 1_000_000))
                }, version: version)
            // A job is dead as soon as it is told to stop, while its server may still be draining.
            let isRunning = (stub["JobSummary"]?["Summary"]?.members ?? []).contains {
                $0.value["Running"]?.int ?? 0 > 0
            }
            jobs.append(
                Job(id: id, server: server, index: index, hasEnded: status == "dead" && !isRunning))
        }
        return jobs
    }
}
