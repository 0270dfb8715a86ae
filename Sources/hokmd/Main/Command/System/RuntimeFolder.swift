import Glibc

/// The folder for files that the nodes of one machine share and that need not survive a reboot.
enum RuntimeFolder {
    /// A container with a read-only root has no writable `/tmp`, but engines mount `/dev/shm`.
    static var path: String {
        if let configured = EnvironmentVariables.value("XDG_RUNTIME_DIR") { return configured }
        return ["/tmp", "/dev/shm"].first { access($0, W_OK) == 0 } ?? "/tmp"
    }
}
