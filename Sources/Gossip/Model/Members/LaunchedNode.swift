/// Recognises the servers and balancers that a scaler launched, whichever provisioner it uses.
///
/// Such a node may end at any time, and all of them may end at once. So they vote only if the
/// other nodes are a majority without them (docs/decisions/membership.md#who-votes).
public enum LaunchedNode {
    /// The scaler names its nodes with one of these prefixes and a number.
    public static let serverPrefix = "auto-"
    public static let balancerPrefix = "auto-b"

    /// The mode in which a scaler launches a node of this name; nil if no scaler gives that name.
    public static func mode(of name: String) -> Metadata.Modes? {
        guard name.hasPrefix(serverPrefix) else { return nil }
        let isBalancer = name.hasPrefix(balancerPrefix)
        let digits = name.utf8.dropFirst((isBalancer ? balancerPrefix : serverPrefix).utf8.count)
        guard digits.first != UInt8(ascii: "0"), !digits.isEmpty,
            digits.allSatisfy({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) })
        else { return nil }
        return isBalancer ? .balancer : .server
    }

    public static func isName(_ name: String) -> Bool { mode(of: name) != nil }
}

extension Member {
    package var isLaunched: Bool { metadata.modes == LaunchedNode.mode(of: name) }
}

extension ClusterMember {
    /// Whether a scaler launched the node.
    public var isLaunched: Bool { modes == LaunchedNode.mode(of: name) }
}
