public import Sockets

/// Why a link ended or could not be established.
public enum LinkEnding: Error, Equatable, Sendable, CustomStringConvertible {
    /// There is no connection: it was refused, there is no route, or the peer did not answer.
    case unreachable(String)
    case tls(TLSError)
    /// TLS was established, but no hello arrived in time.
    case noHello
    case versions(ours: ProtocolRange, theirs: ProtocolRange, peer: String)
    case cluster(String)
    case wrongNode(String)
    /// The peer has this node's own name.
    case sameName
    /// The peer was restarted, and its newer instance already has a link to this node.
    case formerInstance
    case superseded
    case malformed(String)
    case frameTooLong(Int)
    case overflow
    case silent
    /// The transport ended without a reason from the peer.
    case lost
    case failed(String)
    case keyRemoved
    /// This node ended the link, because it no longer needs the peer or is leaving.
    case closed
    /// The peer ended the link and sent this reason; `nil` if this version does not know the
    /// reason.
    case closedByPeer(CloseReason?)

    /// The reason that is sent to the peer.
    var closeReason: CloseReason? {
        switch self {
        case .versions: .versions
        case .cluster: .cluster
        case .wrongNode: .wrongNode
        case .sameName: .sameName
        case .formerInstance: .formerInstance
        case .superseded: .superseded
        case .malformed, .frameTooLong: .malformed
        case .overflow: .overflow
        case .silent: .silent
        case .keyRemoved: .keyRemoved
        case .closed: .leaving
        case .unreachable, .tls, .noHello, .lost, .failed, .closedByPeer: nil
        }
    }

    /// Whether this node ended the link on purpose. In that case nothing is wrong with the peer.
    public var isIntended: Bool {
        switch self {
        case .closed, .superseded: true
        case .versions, .cluster, .wrongNode, .sameName, .formerInstance, .malformed, .frameTooLong,
            .overflow, .silent, .keyRemoved, .unreachable, .tls, .noHello, .lost, .failed,
            .closedByPeer:
            false
        }
    }

    /// Whether frames that were sent before the end must still arrive.
    var isOrderly: Bool {
        switch self {
        case .closed, .superseded, .versions, .cluster, .wrongNode, .sameName, .formerInstance:
            true
        case .malformed, .frameTooLong, .overflow, .silent, .keyRemoved, .unreachable, .tls,
            .noHello,
            .lost, .failed, .closedByPeer:
            false
        }
    }

    public var description: String {
        switch self {
        case .unreachable(let reason): "unreachable: \(reason)"
        case .tls(let error): error.description
        case .noHello: "no hello in time"
        case .versions(let ours, let theirs, let peer):
            "no protocol version in common with \(peer): we speak \(ours), they \(theirs)"
        case .cluster(let name): "the peer belongs to another cluster: \(name)"
        case .wrongNode(let name): "another node answers: \(name)"
        case .sameName: "the peer has this node's name"
        case .formerInstance: "a newer instance of the peer is already linked"
        case .superseded: "replaced by a newer link"
        case .malformed(let reason): "the peer sent invalid data: \(reason)"
        case .frameTooLong(let bytes): "a frame of \(bytes) bytes is above the limit"
        case .overflow: "the queue is full"
        case .silent: "silent"
        case .lost: "connection lost"
        case .failed(let reason): "connection failed: \(reason)"
        case .keyRemoved: "its key is removed"
        case .closed: "closed"
        case .closedByPeer(let closeReason):
            "closed by the peer: \(closeReason?.text ?? "unknown reason")"
        }
    }
}

/// The reason that one node sends to the other before it ends a link.
public enum CloseReason: UInt8, Equatable, Sendable, CaseIterable {
    case leaving = 1
    case versions
    case cluster
    case wrongNode
    case sameName
    case formerInstance
    case superseded
    case overflow
    case malformed
    case silent
    case keyRemoved

    public var text: String {
        switch self {
        case .leaving: "it no longer needs the link"
        case .versions: "no protocol version in common"
        case .cluster: "it belongs to another cluster"
        case .wrongNode: "it dialled another node"
        case .sameName: "it has this node's name"
        case .formerInstance: "it is linked to a newer instance of this node"
        case .superseded: "replaced by a newer link"
        case .overflow: "its send queue is full"
        case .malformed: "it received invalid data"
        case .silent: "it received nothing in time"
        case .keyRemoved: "the link's key was removed"
        }
    }
}
