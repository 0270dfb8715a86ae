import Glibc
import Gossip
import Monitoring
import Platform

/// The systemd service that the Debian package installs, for the commands that set it up.
enum PackageService {
    static let configuration = "/etc/hokmd/hokmd.yaml"
    static let stateFolder = "/var/lib/hokmd"
    static let user = "hokmd"
    static let unit = "hokmd.service"
    /// The drop-in that lets the service open ports below 1024.
    static let lowPortsFile = "/etc/systemd/system/hokmd.service.d/low-ports.conf"

    /// A node with open ports is ready within two seconds.
    private static let readyTimeMax = Duration.seconds(20)
    private static let pollInterval = Duration.milliseconds(100)

    static var isSystemdRunning: Bool { access("/run/systemd/system", F_OK) == 0 }
    /// It is also true if this user may not look into the file's folder.
    static var hasConfiguration: Bool { access(configuration, F_OK) == 0 || errno == EACCES }
    static var isInstalled: Bool { isSystemdRunning && hasConfiguration }

    static var isActive: Bool {
        isInstalled && (try? Program.run(["systemctl", "--quiet", "is-active", unit])) != nil
    }

    /// The service's configuration, if this process may change the service.
    ///
    /// - Parameter alternative: what to do on a machine without the service.
    static func open(alternative: String) throws(Failure) -> ConfigurationFile {
        guard isInstalled else {
            throw Failure(.failed, "this machine has no \(unit); \(alternative)")
        }
        guard geteuid() == 0 else {
            throw Failure(.failed, "this command needs the service's files; run it with sudo")
        }
        // Relative paths in the file then mean the same as for the service.
        chdir(stateFolder)
        return try ConfigurationFile(configuration)
    }

    /// Lets the service open the ports 80 and 443 from its next start on.
    static func allowLowPorts() throws(Failure) {
        try Program.run([
            "install", "-D", "-m", "644", "/usr/share/hokmd/low-ports.conf", lowPortsFile,
        ])
        try Program.run(["systemctl", "daemon-reload"])
    }

    /// Restarts the service with the new file, or with the old one if it does not start.
    static func restart(with new: ConfigurationFile, or old: ConfigurationFile) throws(Failure) {
        do throws(Failure) {
            try new.write()
            try Program.run(["systemctl", "restart", unit])
        } catch {
            let reason = error.reason
            do throws(Failure) { try old.write() } catch {
                throw Failure(.failed, "\(reason), and the change was not undone: \(error.reason)")
            }
            // The journal, to which the message points, has the reason if these fail too.
            try? Program.run(["systemctl", "reset-failed", unit])
            try? Program.run(["systemctl", "restart", unit])
            throw Failure(.failed, "\(reason), so the change is undone; see journalctl -u hokmd")
        }
    }

    /// Stops the service and the further servers of this machine, which store their rooms.
    ///
    /// - Returns: the units of the running servers that the scaler did not launch.
    @discardableResult
    static func stop() throws(Failure) -> [String] {
        let servers = serverNames.filter { !LaunchedNode.isName($0) }.map(unit(ofServer:))
            .filter { (try? Program.run(["systemctl", "--quiet", "is-active", $0])) != nil }
        // The second call stops the replacements that the scaler launched during the first.
        for _ in 1...2 { try Program.run(["systemctl", "stop", unit, "hokmd-server@*.service"]) }
        return servers
    }

    static func start(with servers: [String]) throws(Failure) {
        do { try Program.run(["systemctl", "start", unit] + servers) } catch {
            throw Failure(
                .failed, "the service does not start; see sudo hokmd check, and journalctl -u hokmd"
            )
        }
    }

    /// Reloads the service and the running further servers.
    static func reload() throws(Failure) {
        try Program.run(["systemctl", "reload", unit])
        // This fails for a server that the scaler is stopping.
        _ = try? Program.run(["systemctl", "try-reload-or-restart", "hokmd-server@*.service"])
    }

    static func whileStopped(_ body: () throws(Failure) -> Void) throws(Failure) {
        let servers = try stop()
        // A failure here must not hide that of `body`. Callers wait until the service is ready.
        defer { try? start(with: servers) }
        try body()
    }

    /// - Parameter done: what has succeeded even if the node does not become ready.
    static func waitUntilReady(
        _ settings: Settings, _ done: String, advice: @autoclosure () -> String
    )
        throws(Failure)
    {
        let client = AdminClient(address: settings.admin, token: nil)
        let end = ContinuousClock.now + readyTimeMax
        while let reason = client.notReadyReason() {
            guard .now < end else {
                throw Failure(.unavailable, "\(done), but is not ready: \(reason); \(advice())")
            }
            Program.pause(pollInterval)
        }
    }

    /// A large store takes minutes to copy, so this waits as long as the cluster does.
    static func waitUntilCaughtUp(_ settings: Settings) {
        var shown: String?
        while let alarm = AdminClient.status(of: settings)?.alarms.first(where: {
            $0.name == AlarmKind.catchingUp.rawValue
        }) {
            if exchange(&shown, with: alarm.text) != alarm.text { print(alarm.text) }
            Program.pause(pollInterval)
        }
    }

    /// Whether the service's files are closed to this process.
    static var needsSudo: Bool { access(stateFolder, R_OK) != 0 && errno == EACCES }

    /// Continues as the service does: in its folder and, under sudo, as its user.
    static func assumeUser() throws(Failure) {
        chdir(stateFolder)
        guard geteuid() == 0, let entry = getpwnam(user)?.pointee else { return }
        // libpq looks there for certificates, and must find those that the service finds.
        setenv("HOME", entry.pw_dir, 1)
        guard initgroups(user, entry.pw_gid) == 0, setgid(entry.pw_gid) == 0,
            setuid(entry.pw_uid) == 0
        else { throw Failure(.failed, "cannot become the user \(user): \(SystemError.last)") }
    }

    static func unit(ofServer name: String) -> String { "hokmd-server@\(name).service" }

    /// The servers that have run as `hokmd-server@NAME` on this machine.
    static var serverNames: [String] { (try? Folder.names(in: "\(stateFolder)/servers")) ?? [] }
}
