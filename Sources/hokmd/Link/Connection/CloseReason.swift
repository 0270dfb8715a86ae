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
