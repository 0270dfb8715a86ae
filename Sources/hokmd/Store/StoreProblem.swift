internal import Glibc
internal import Platform

/// The reason why a write failed, or why a stored file was not loaded.
public enum StoreProblem: String, Error, Sendable, CaseIterable, CustomStringConvertible {
    case full, readOnly, ioError, removed
    case damaged, foreign, newer, otherKey, copy, outdated

    /// The cause, for operators.
    public var description: String {
        switch self {
        case .full: "the disk is full"
        case .readOnly: "the disk is read-only, or this user may not write rooms.db"
        case .ioError: "the disk reported an I/O error"
        case .removed: "rooms.db or its folder was deleted or replaced while the node ran"
        case .damaged: "rooms.db is truncated or damaged"
        case .foreign: "rooms.db is not a file of hokmd"
        case .newer: "rooms.db was written by a newer release"
        case .otherKey: "rooms.db is sealed with a key that this node does not have"
        case .copy: "rooms.db is a restored backup or a copy"
        case .outdated: "rooms.db is outdated, because an older release has run since"
        }
    }

    init(_ error: SystemError) {
        switch error.number {
        case ENOSPC, EDQUOT, EFBIG: self = .full
        case EROFS, EACCES, EPERM: self = .readOnly
        case ENOENT, ENOTDIR, ESTALE: self = .removed
        default: self = .ioError
        }
    }
}
