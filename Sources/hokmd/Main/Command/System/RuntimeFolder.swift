import Glibc

/// The folder for files that the nodes of one machine share and that need not survive a reboot.
enum RuntimeFolder {
    /// A container with a read-only root has no writable `/tmp`, but engines mount `/dev/shm`.
    static var path: String {
        let configured = getenv("XDG_RUNTIME_DIR").map { String(cString: $0) } ?? ""
        guard configured.isEmpty else { return configured }
        return ["/tmp", "/dev/shm"].first { access($0, W_OK) == 0 } ?? "/tmp"
    }
}
