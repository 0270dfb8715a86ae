extension LinkHub {
    /// Ends a link whose peer sent invalid data, or more than can be stored. Both nodes notice the
    /// end and start again with a new link.
    public func closeMisbehavingLink(_ id: LinkID, _ reason: String) {
        connections[id]?.end(.malformed(reason))
    }
}

extension LinkEnding {
    /// Whether this node ended the link on purpose. In that case nothing is wrong with the peer.
    public var isOurs: Bool {
        switch self {
        case .closed, .superseded: true
        default: false
        }
    }
}

/// A link, as reported in an event. In a module that imports this one, the name `Link` means the
/// module.
public typealias NodeLink = Link
