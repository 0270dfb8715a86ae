import Load
import NIOCore
import Testing

/// Injects faults into a cluster while simulated clients play, and expects that no client saw an
/// error. The cluster has 2 balancers and some servers, or only nodes of mode `all`.
///
/// - Returns: the statistics of the clients. No move was lost, no socket was closed and no rule was
///   broken. If `roomsMayWait` is true, balancers may have closed sockets with the code 1013.
@discardableResult
func withStorm(
    _ options: SimulatedClients.Options, servers: Int = 3, all: Int = 0,
    network: VirtualNetwork? = nil,
    flags: [String] = [],
    timeScale: Double = 1, roomsMayWait: Bool = false,
    sourceLocation: SourceLocation = #_sourceLocation,
    _ body: (Storm) async throws -> Void
) async throws -> ClientStatistics {
    var options = options
    options.seed = seed
    let fleet = try await Fleet(
        binary: ServerProcess.binary, network: network,
        flags: ["--bot-think", "50ms..150ms", "--drain-spread", "500ms"] + flags,
        timeScale: timeScale)
    do {
        try await fleet.start(
            balancers: all > 0 ? 0 : 2, servers: all > 0 ? 0 : servers, all: all)
        let clients = try await SimulatedClients(options)
        try await clients.setEndpoints(of: fleet.balancers)
        try await clients.startPlaying()
        try await body(Storm(fleet, clients, seed: seed))
        let statistics = try await clients.finish()
        let problems = statistics.problems.filter { !(roomsMayWait && $0.hasSuffix(": 1013")) }
        #expect(
            problems.isEmpty,
            "SEED=\(seed)\n\(problems.prefix(20).joined(separator: "\n"))\n\(fleet.tail(30))",
            sourceLocation: sourceLocation)
        #expect(statistics.moves > 0, sourceLocation: sourceLocation)
        #expect(fleet.loggedErrors == [], sourceLocation: sourceLocation)
        try await fleet.end()
        return statistics
    } catch {
        Issue.record(
            "SEED=\(seed) \(error)\n\(fleet.tail(40))", sourceLocation: sourceLocation)
        try await fleet.end()
        throw error
    }
}
