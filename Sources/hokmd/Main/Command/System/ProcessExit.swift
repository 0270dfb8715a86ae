import Glibc
import Synchronization

/// Ends this process.
enum ProcessExit {
    /// Flushes buffered output and exits without running exit handlers. OpenSSL's handler frees its
    /// global state, which event loops that still run may be using.
    static func now(code: Int32) -> Never {
        LogWriter.standard.withLock { $0 }?.flush()
        fflush(nil)
        _exit(code)
    }
}
