internal import Glibc

/// The reason why a file could not be written or read.
struct FileFailure: Error, Equatable {
    let errno: Int32

    /// Whether the process lacks a resource that will become available again. The disk itself works
    /// in this case.
    var isTransient: Bool { [EMFILE, ENFILE, ENOMEM].contains(errno) }
}
