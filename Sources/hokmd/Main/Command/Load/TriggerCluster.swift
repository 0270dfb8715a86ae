import Load
import NIOCore

/// A test cluster on this machine, whose scaler makes decisions but does not carry them out. Only
/// one task may use it.
struct TriggerCluster {
    let endpoint: Endpoint
    /// The scaler's admin port.
    let admin: HostPort
    private let fleet: Fleet

    private static let flags = ["--bot-think", "50ms..150ms", "--drain-spread", "500ms"]
    /// Longer than the time after which a room tells its players to wait.
    private static let hangTime = TimeAmount.milliseconds(1_300)

    /// - Parameters:
    ///   - policy: the path of a policy file.
    ///   - capacity: how many players each server accepts.
    static func start(
        policy: String, servers: Int, capacity: Int
    ) async throws -> TriggerCluster {
        let fleet = try await Fleet(
            binary: try LoadContinuityCommand.ownBinary(),
            flags: flags + ["--capacity", "\(capacity)"])
        try await fleet.start(balancers: 1, servers: servers)
        let scaler = try await fleet.startWatchingScaler(policy: policy)
        guard let endpoint = fleet.balancers.first?.endpoint,
            let text = scaler.address(of: "admin"),
            let admin = try? HostPort(text: text)
        else { throw ConditionNotMet(what: "a cluster that listens") }
        return TriggerCluster(endpoint: endpoint, admin: admin, fleet: fleet)
    }

    /// Suspends a server for a while and restarts it. Returns once the view is stable again.
    ///
    /// - Parameter meanwhile: sends moves. Each one pauses its room if the copy is on that server.
    func disturb(meanwhile: () async throws -> Void) async throws {
        // The server that started last is no voter, unless all are.
        guard let server = fleet.servers.last else { return }
        server.suspend()
        try await meanwhile()
        try await pause(Self.hangTime)
        // The same process would get no rooms for up to 30 s after it has frozen again.
        server.kill()
        _ = try await server.ended()
        try await fleet.start(.server, name: server.name)
        try await fleet.waitForStableView()
    }

    func end() async throws { try await fleet.end() }
}
