import Glibc
import JSON
import NIOCore
import NIOPosix
import Testing

/// Requests to a node that runs a scaler, for the tests of scaling.
extension ClusterNode {
    /// The body of the admin port's answer.
    func page(_ path: String) async throws -> String {
        try await RawConnection.get(path, port: await waitForPort("admin")).body
    }

    func scaling() async throws -> JSONValue {
        try JSONValue.parse(Array(try await page("/v1/scaling").utf8))
    }

    /// The value of a metric with this name and these labels, or nil if the node doesn't report it.
    func metric(_ name: String) async throws -> Double? {
        try await page("/metrics").split(separator: "\n").first { $0.hasPrefix("\(name) ") }
            .flatMap { Double($0.dropFirst(name.utf8.count + 1)) }
    }

    /// Waits until a metric has this value. A log line does not imply that it has changed yet.
    func wait(forMetric name: String, toBe value: Double) async throws {
        try await wait(until: "\(name) is \(value)") { try await metric(name) == value }
    }

    /// Waits until the condition holds for the node. Polls, since no event announces the change.
    func wait(
        until what: String, _ holds: () async throws -> Bool
    ) async throws {
        do {
            try await poll(until: what, holds)
        } catch let timeout as Timeout {
            throw Timeout(what: "\(timeout.what), but \((try? await page("/v1/scaling")) ?? "-")")
        }
    }
}

/// Polls until the condition holds. Throws `Timeout` after `patience`.
func poll(until what: String, _ holds: () async throws -> Bool) async throws {
    let loop = NIOSingletons.posixEventLoopGroup.next()
    let end = NIODeadline.now() + patience
    while try await !holds() {
        guard NIODeadline.now() < end else { throw Timeout(what: what) }
        try await loop.scheduleTask(in: .milliseconds(50)) {}.futureResult.get()
    }
}

extension ClusterNode {
    /// Starts a node of mode `all` whose scaler carries out its decisions. Even if root runs the
    /// tests, the node gets no more access to other processes than an ordinary user.
    static func startScaling(_ flags: [String]) async throws -> ClusterNode {
        let asUser = ["/usr/bin/setpriv", "--inh-caps=-sys_ptrace", "--bounding-set=-sys_ptrace"]
        return try await start(
            "n0", mode: "all", environment: ["HOKMD_DRY_RUN=false"],
            through: geteuid() == 0 ? asUser : [],
            ["--players", "127.0.0.1:0", "--bot-think", "0"] + flags)
    }
}

/// Writes a policy that keeps some places free. It replaces the file by a new one, as editors do.
///
/// - Parameter further: more lines for the policy, which start in the first column.
func writePolicy(
    to file: String, limits: String, players: Int = 1_000,
    buffer: String = "{of: players, free: 1}", further: String = ""
) throws {
    try write(
        """
        apiVersion: hokmd/v1
        kind: ScalingPolicy
        policy: few
        limits: \(limits)
        capacity: {playersPerInstance: \(players)}
        policies: {few: {buffer: \(buffer)}}
        \(further)

        """, to: file)
}

/// Writes a file in one step, so that a reader never sees a part of it.
func write(_ text: String, to file: String, mode: mode_t = 0o644) throws {
    let stream = try #require(fopen("\(file).new", "w"))
    fputs(text, stream)
    fclose(stream)
    #expect(chmod("\(file).new", mode) == 0)
    #expect(rename("\(file).new", file) == 0)
}

/// The lines of a file, or none if it doesn't exist.
func lines(of file: String) -> [String] {
    guard let stream = fopen(file, "r") else { return [] }
    defer { fclose(stream) }
    var bytes = [UInt8](repeating: 0, count: 1 << 20)
    bytes.removeLast(bytes.count - fread(&bytes, 1, bytes.count, stream))
    return String(decoding: bytes, as: UTF8.self).split(separator: "\n").map(String.init)
}
