import Glibc

/// Sets the name of this process in `ps` and `top`.
///
/// A scaler launches servers as `/proc/self/exe`, which the kernel shortens to `exe`.
enum ProcessName {
    /// Does nothing if /proc is missing.
    static func set(_ name: String) {
        let file = open("/proc/self/comm", O_WRONLY | O_CLOEXEC)
        guard file >= 0 else { return }
        defer { close(file) }
        _ = write(file, name, name.utf8.count)
    }
}
