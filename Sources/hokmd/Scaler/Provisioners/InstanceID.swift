internal import Gossip
internal import Policy

/// The name of a launched server. The provisioner uses it as the key that makes a launch
/// idempotent, and the cluster uses it as the node's name. No name is used twice.
package struct InstanceID: Hashable, Comparable, Sendable, CustomStringConvertible {
    package let name: String

    /// Gossip accepts no longer names.
    package static let nameBytesMax = 64

    package init(_ name: String) {
        self.name = name
    }

    package init(serial: UInt64, prefix: String) {
        name = "\(prefix)\(serial)"
    }

    /// The number in a name that a scaler gave; nil for any other name.
    package func serial(prefix: String) -> UInt64? {
        guard name.utf8.count <= Self.nameBytesMax, name.hasPrefix(prefix) else {
            return nil
        }
        let digits = name.dropFirst(prefix.count)
        guard let first = digits.utf8.first, digits.utf8.allSatisfy({ (48...57).contains($0) }),
            first != 48, let serial = UInt64(digits), serial < UInt64(Int64.max)
        else { return nil }
        return serial
    }

    /// The value of the option `mode` for a node of this name.
    package var mode: String { LaunchedNode.mode(of: name) == .balancer ? "balancer" : "server" }

    package var description: String { name }

    package static func < (one: InstanceID, other: InstanceID) -> Bool {
        (one.name.utf8.count, one.name) < (other.name.utf8.count, other.name)
    }

    /// Whether the name can be used as a node's name, a unit's name, a file's name and an argument
    /// of a command.
    var isPlain: Bool {
        (1...63).contains(name.utf8.count) && !"-.".utf8.contains(name.utf8.first ?? 0)
            && name.utf8.allSatisfy(isNameByte)
    }
}
