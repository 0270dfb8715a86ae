internal import Core
internal import Glibc
internal import Platform

/// The reason why a node can't take part in a cluster. The description is one line for operators.
public enum GossipError: Error, Equatable, CustomStringConvertible {
    case taken(address: String)
    case notPermitted(address: String)
    case unknownHost(String)
    /// The cluster has gone on without this node: by a recovery, or while this node ran alone.
    case shutOut
    case listening(address: String, errno: Int32)
    case stateDirectory(path: String, errno: Int32)
    /// Another process uses the directory.
    case stateDirectoryInUse(path: String)
    /// A newer release stored state that this one can't read.
    case newerState(path: String, release: String?)
    /// The cluster already has a node with this name.
    case nameTaken(String, at: String)
    /// This server is new, and can't link to a server that has rooms.
    case incompatible(VersionConflict)
    /// The cluster's data is not in the store, and a node of this earlier release still runs.
    case notMigrated(node: String, release: String)

    public var description: String {
        switch self {
        case .taken(let address):
            "gossip cannot listen on \(address): the port is taken; choose another with --gossip"
        case .notPermitted(let address): "gossip cannot listen on \(address): not permitted"
        case .shutOut:
            "the cluster has gone on without this node, so its rooms are void; start it again to join"
        case .unknownHost(let host): "gossip cannot use \(host): no such host"
        case .listening(let address, let errno):
            "gossip cannot listen on \(address): \(BoundSocket.reason(errno))"
        case .stateDirectory(let path, let errno):
            "state directory \(path): \(SystemError(number: errno).text)"
        case .stateDirectoryInUse(let path):
            "state directory \(path): another node uses it; each node needs one of its own"
        case .newerState(let path, let release):
            "\(path) was written by \(release.map { "hokmd \($0)" } ?? "a newer release") "
                + "in a format that this release cannot read; run that release, or join the cluster "
                + "with an empty state-dir"
        case .nameTaken(let name, let address):
            "a node named \(name) is in the cluster already, at \(address); choose another name with --name"
        case .incompatible(let conflict):
            "incompatible versions: \(conflict); run at most two consecutive minor releases in a cluster"
        case .notMigrated(let node, let release):
            "incompatible versions: \(node) runs hokmd \(release), and its cluster has not finished "
                + "the migration to the store; stop all nodes and upgrade them together"
        }
    }

    static func listening(_ address: Address, _ code: Int32) -> GossipError {
        switch code {
        case EADDRINUSE: .taken(address: address.description)
        case EACCES, EPERM: .notPermitted(address: address.description)
        default: .listening(address: address.description, errno: code)
        }
    }
}
