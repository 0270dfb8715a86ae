internal import Glibc
internal import Platform

/// Identifies a process uniquely. Process ids are reused, but not with the same start time
/// (proc(5), `starttime`).
struct ProcessIdentity: Hashable, Sendable {
    let pid: pid_t
    /// The start time, in clock ticks since the machine booted.
    let startTicks: UInt64
}

/// A server process that a scaler started, as /proc shows it.
struct ServerChild: Equatable, Sendable {
    let identity: ProcessIdentity
    let id: InstanceID
    let version: String?
}

/// Finds the servers that a scaler started among the processes of this machine.
///
/// The servers have their name in their environment. No file with process ids is needed, which
/// could be outdated, or missing after a crash between the start of a process and the writing of
/// the file. A restarted scaler finds all servers.
struct ProcessTable {
    /// Identifies the scaler's servers. Servers of other scalers on this machine are ignored.
    let scope: String
    /// Processes that were checked and are not such servers. They are not read again, since the
    /// initial environment of a process does not change. Young processes are not included: around
    /// its exec a process shows its parent's environment, or none.
    private var unrelated: Set<ProcessIdentity> = []
    private static let execTimeMax = Duration.seconds(10)
    /// An exec takes about a millisecond, and longer on a busy machine.
    private static let execWaitMillisecondsMax = 1_000

    static let idVariable = "HOKMD_INSTANCE"
    static let scopeVariable = "HOKMD_INSTANCE_SCOPE"
    static let versionVariable = "HOKMD_INSTANCE_VERSION"
    static let labelsVariable = "HOKMD_INSTANCE_LABELS"

    init(scope: String) { self.scope = scope }

    /// All running servers, sorted by name.
    mutating func servers() throws(SystemError) -> [ServerChild] {
        var found: [ServerChild] = []
        var passed: Set<ProcessIdentity> = []
        let settledBefore = Self.ticks - Self.ticks(in: Self.execTimeMax)
        for pid in try ProcessStatus.allIDs() {
            guard let identity = Self.leader(pid) else { continue }
            if !unrelated.contains(identity), let server = server(identity) {
                found.append(server)
            } else if Int64(clamping: identity.startTicks) < settledBefore {
                passed.insert(identity)
            }
        }
        unrelated = passed
        return found.sorted { $0.id < $1.id }
    }

    /// Whether the process still runs. A zombie does not.
    static func isRunning(_ identity: ProcessIdentity) -> Bool {
        ProcessStatus(of: identity.pid).map { $0.startTicks == identity.startTicks && !$0.isZombie }
            ?? false
    }

    static func identity(_ pid: pid_t) -> ProcessIdentity? {
        ProcessStatus(of: pid).map { ProcessIdentity(pid: pid, startTicks: $0.startTicks) }
    }

    /// Returns the identity of a process that leads a session, as servers do. The processes that a
    /// server starts do not.
    private static func leader(_ pid: pid_t) -> ProcessIdentity? {
        // Most processes lead none, and this call costs a fraction of reading their status.
        guard getsid(pid) == pid, let status = ProcessStatus(of: pid), !status.isZombie else {
            return nil
        }
        return ProcessIdentity(pid: pid, startTicks: status.startTicks)
    }

    private func server(_ identity: ProcessIdentity) -> ServerChild? {
        guard let bytes = Self.environment(of: identity.pid) else { return nil }
        var values: [String: String] = [:]
        for part in bytes.split(separator: 0) {
            let text = String(decoding: part, as: UTF8.self)
            guard text.hasPrefix(Self.idVariable), let sign = text.firstIndex(of: "=") else {
                continue
            }
            values[String(text[..<sign])] = String(text[text.index(after: sign)...])
        }
        guard let id = values[Self.idVariable].map({ InstanceID($0) }), id.isPlain,
            values[Self.scopeVariable] == scope
        else { return nil }
        return ServerChild(identity: identity, id: id, version: values[Self.versionVariable])
    }

    /// Reads a process's initial environment. It is empty during an exec, so this waits for the end
    /// of that: otherwise a server that was just launched would count as gone.
    private static func environment(of pid: pid_t) -> [UInt8]? {
        for _ in 0..<execWaitMillisecondsMax {
            guard let before = ProcessStatus(of: pid), !before.isZombie,
                let bytes = try? File.read("/proc/\(pid)/environ", bytesMax: 128 << 10)
            else { return nil }
            if !bytes.isEmpty { return bytes }
            if before.codeStart != 0, ProcessStatus(of: pid)?.codeStart == before.codeStart {
                return bytes
            }
            poll(nil, 0, 1)
        }
        return nil
    }

    /// The environment variables by which the server is found later.
    func variables(for request: LaunchRequest) -> [String] {
        let labels = request.labels.sorted { $0.key < $1.key }
            .map { "\($0.key)=\($0.value)" }.joined(separator: ",")
        return [
            "\(Self.idVariable)=\(request.instance)", "\(Self.scopeVariable)=\(scope)",
            "\(Self.labelsVariable)=\(labels)",
        ] + (request.version.map { ["\(Self.versionVariable)=\($0)"] } ?? [])
    }

    /// Clock ticks since the machine booted.
    private static var ticks: Int64 {
        ticks(in: .nanoseconds(SystemClock.nanoseconds(of: CLOCK_BOOTTIME)))
    }

    private static func ticks(in time: Duration) -> Int64 {
        time.components.seconds * Int64(sysconf(Int32(_SC_CLK_TCK)))
    }
}
