internal import Glibc
package import Platform

/// The reason why a write failed, or why a stored file was not loaded.
public enum StoreProblem: String, Error, Sendable, CaseIterable {
    // These can pass, or an operator can correct them. The file stays as it is.
    case full, readOnly, ioError, removed, locked, newer, otherKey, otherSchema
    // These stay true of the file.
    case damaged, commitsMissing, foreign, copy, outdated

    /// Whether waiting can't help. Only then may a file be put aside.
    package var isPermanent: Bool {
        switch self {
        case .full, .readOnly, .ioError, .removed, .locked, .newer, .otherKey, .otherSchema: false
        case .damaged, .commitsMissing, .foreign, .copy, .outdated: true
        }
    }

    /// The cause, for operators.
    package func description(for file: String) -> String {
        switch self {
        case .full: "the disk is full"
        case .readOnly: "the disk is read-only, or this user may not write \(file)"
        case .ioError: "the disk reported an I/O error"
        case .removed: "\(file) or its folder was deleted or replaced while the node ran"
        case .locked: "another process has \(file) open"
        case .damaged: "\(file) is truncated or damaged"
        case .commitsMissing: "committed data is missing from \(file) and its write-ahead log"
        case .otherSchema: "the tables of \(file) were changed"
        case .foreign: "\(file) is not a file of hokmd"
        case .newer: "\(file) was written by a newer release"
        case .otherKey: "\(file) is encrypted with a key that this node does not have"
        case .copy: "\(file) is a restored backup or a copy"
        case .outdated: "\(file) is outdated, because an older release has run since"
        }
    }

    package init(_ error: SystemError) {
        switch error.number {
        case ENOSPC, EDQUOT, EFBIG: self = .full
        case EROFS, EACCES, EPERM: self = .readOnly
        case ENOENT, ENOTDIR, ESTALE: self = .removed
        default: self = .ioError
        }
    }
}
