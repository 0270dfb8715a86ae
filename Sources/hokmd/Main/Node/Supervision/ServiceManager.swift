import Glibc

/// The service manager that started this process and expects status messages, such as systemd. It
/// receives them as datagrams (sd_notify(3)), which need no library.
struct ServiceManager: Sendable {
    /// A path, or an abstract socket name after `@`.
    let address: String
    /// The manager ends the process if it receives no heartbeat for this long; nil if it expects
    /// none.
    var watchdog: Duration?

    /// The service manager that the environment names; nil if there is none. This removes the
    /// variables from the environment, so that child processes can't send messages in this
    /// process's name.
    static func fromEnvironment() -> ServiceManager? {
        defer { for name in ["NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID"] { unsetenv(name) } }
        guard let address = EnvironmentVariables.value("NOTIFY_SOCKET"),
            address.hasPrefix("/") || address.first == "@"
        else { return nil }
        let isOurs = EnvironmentVariables.value("WATCHDOG_PID").map { $0 == "\(getpid())" } ?? true
        let watchdog = EnvironmentVariables.value("WATCHDOG_USEC").flatMap { Int64($0) }
            .flatMap { $0 > 0 && isOurs ? Duration.microseconds($0) : nil }
        return ServiceManager(address: address, watchdog: watchdog)
    }

    /// The variables for a process that will replace this one.
    var environment: [String] {
        ["NOTIFY_SOCKET=\(address)"]
            + (watchdog.map { ["WATCHDOG_USEC=\(Int64(($0 / .microseconds(1)).rounded()))"] } ?? [])
    }

    /// Sends a message without blocking, because event loops call this.
    ///
    /// - Returns: false if the manager's queue is full and the caller must send the message again.
    ///   A message that can't be sent at all is dropped.
    func send(_ text: String) -> Bool {
        guard let target = UnixAddress(address) else { return true }
        let type = CInt(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue)
        let descriptor = socket(AF_UNIX, type, 0)
        guard descriptor >= 0 else { return true }
        defer { close(descriptor) }
        let bytes = Array(text.utf8)
        let flags = CInt(MSG_NOSIGNAL) | CInt(MSG_DONTWAIT)
        let sent = target.use { sendto(descriptor, bytes, bytes.count, flags, $0, $1) }
        return sent >= 0 || errno != EAGAIN
    }
}
