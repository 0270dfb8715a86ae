public import Core

/// An established link.
public struct Link: Equatable, Sendable {
    public enum Direction: String, Sendable {
        case dialled
        case accepted
    }

    public let id: LinkID
    public let direction: Direction
    /// The peer's hello, with its name and purpose.
    public let peer: Hello
    /// The version of the link protocol that both sides use.
    public let version: UInt16

    public var node: NodeID { peer.node }
}

/// A link, as reported in an event. In a module that imports this one, the name `Link` means the
/// module.
public typealias NodeLink = Link
