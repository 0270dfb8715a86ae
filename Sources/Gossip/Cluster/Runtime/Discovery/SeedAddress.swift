package import Core
internal import Platform

/// A host name or address, and a port.
public struct SeedAddress: Sendable, Equatable, CustomStringConvertible {
    /// An IPv6 address has no brackets here.
    public let host: String
    public let port: UInt16

    public init(host: String, port: UInt16) {
        self.host = host
        self.port = port
    }

    public var description: String {
        host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
    }

    /// The address, or nil if the host is a name.
    var numeric: Address? { Address(host: host, port: port) }

    /// The address of this node's own machine, as a setting names it. Blocks during a lookup.
    package func ownAddress() throws(GossipError) -> Address {
        guard let address = resolved().first else { throw .unknownHost(host) }
        return address
    }

    /// All addresses of the host; empty if it has none, or no name server answers. This blocks.
    package func resolved() -> [Address] { NameLookup.addresses(of: host, port: port) ?? [] }
}
