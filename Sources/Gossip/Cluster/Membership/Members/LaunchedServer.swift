/// Recognises the servers that a scaler launched, whichever provisioner it uses.
///
/// Such a server may end at any time, and all of them may end at once. So they vote only if the
/// other nodes are a majority without them (docs/decisions/membership.md#who-votes).
public enum LaunchedServer {
    /// The scaler names its servers with this prefix and a number.
    public static let namePrefix = "auto-"

    public static func isName(_ name: String) -> Bool {
        guard name.hasPrefix(namePrefix) else { return false }
        let digits = name.utf8.dropFirst(namePrefix.utf8.count)
        return digits.first != UInt8(ascii: "0") && !digits.isEmpty
            && digits.allSatisfy { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
    }
}

extension Member {
    var isLaunched: Bool { metadata.modes == .server && LaunchedServer.isName(name) }
}

extension ClusterMember {
    /// Whether a scaler launched the node.
    public var isLaunched: Bool { modes == .server && LaunchedServer.isName(name) }
}
