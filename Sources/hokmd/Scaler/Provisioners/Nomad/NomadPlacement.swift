internal import JSON
internal import NIOCore
internal import URLs

/// Spreads servers over Nomad's clients, and finds those on a client that drains, during one call of
/// the provisioner. Nomad does neither for batch jobs with one allocation each
/// (docs/decisions/engines.md#nomad).
struct NomadPlacement: Sendable {
    let client: NomadClient
    let deadline: NIODeadline

    /// Nomad's scheduler usually places a job within milliseconds. A launch waits 2 s at most.
    private static let looksMax = 20
    private static let lookEvery = Duration.milliseconds(100)

    /// Registers a copy of `parent`, unless the job `id` exists. It avoids the clients that run the
    /// most of the jobs in `others`.
    func register(
        _ id: String, from parent: String, meta: JSONValue, beside others: Set<String>
    ) async throws(ProvisionerError) {
        var job = try NomadJobCopy(await get("/v1/job/\(parent)"), id: id, meta: meta)
        let used = try await allocations().filter { others.contains($0.job) }
        let counts = Dictionary(used.map { ($0.node, 1) }, uniquingKeysWith: +)
        let most = counts.values.max()
        job.avoid(counts.filter { $0.value == most }.keys.sorted())
        let request = EngineRequest(
            "POST", "/v1/jobs",
            json: ["Job": job.document, "EnforceIndex": true, "JobModifyIndex": 0],
            isIdempotent: true)
        let response = try await client.response(to: request, until: deadline)
        guard !NomadClient.jobExists(response) else { return }
        if !response.isSuccess, response.reason.hasSuffix("ACL token is invalid") {
            throw .failed(
                "\(response.failure); on Nomad 1.6, spread needs an ACL token, "
                    + "not a task's identity")
        }
        guard let evaluation = try response.checked().json()["EvalID"]?.string else {
            throw response.invalid("has no EvalID")
        }
        // The next launch must count this job. The launch has succeeded even if this fails.
        for _ in 0..<Self.looksMax {
            let found = try? await get("/v1/evaluation/\(PercentEncoding.encode(evaluation))")
                .json()
            guard found?["Status"]?.string == "pending" else { return }
            await client.http.pause(Self.lookEvery)
        }
    }

    func jobsOnDrainingClients() async throws(ProvisionerError) -> Set<String> {
        let draining = try await client.list("/v1/nodes", [], until: deadline)
            .filter { $0["Drain"]?.bool == true }.compactMap { $0["ID"]?.string }
        guard !draining.isEmpty else { return [] }
        return Set(try await allocations().filter { draining.contains($0.node) }.map(\.job))
    }

    /// The allocations of the namespace that start or run, and were not told to stop.
    private func allocations() async throws(ProvisionerError) -> [(job: String, node: String)] {
        let stubs = try await client.list(
            "/v1/allocations", [("task_states", "false")], until: deadline)
        return stubs.compactMap { stub in
            guard let job = stub["JobID"]?.string, let node = stub["NodeID"]?.string,
                stub["DesiredStatus"]?.string == "run",
                ["pending", "running"].contains(stub["ClientStatus"]?.string)
            else { return nil }
            return (job, node)
        }
    }

    private func get(_ path: String) async throws(ProvisionerError) -> EngineResponse {
        try await client.send(EngineRequest("GET", path), until: deadline)
    }
}
