/// The reason that one node sends to the other before it ends a link.
public enum Goodbye: UInt8, Equatable, Sendable, CaseIterable {
    case leaving = 1
    case versions
    case cluster
    case wrongNode
    case ourselves
    case formerInstance
    case superseded
    case overflow
    case malformed
    case silent
    case keyRemoved

    public var text: String {
        switch self {
        case .leaving: "it leaves"
        case .versions: "it does not speak our protocol versions"
        case .cluster: "it is of another cluster"
        case .wrongNode: "it is not the node that we took it for"
        case .ourselves: "it has our name"
        case .formerInstance: "it has heard from a later life of ours"
        case .superseded: "a newer link takes this one's place"
        case .overflow: "its queue to us is full"
        case .malformed: "we said what makes no sense"
        case .silent: "it heard nothing from us"
        case .keyRemoved: "the key that we used is removed"
        }
    }
}
