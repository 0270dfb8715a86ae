package import Core
internal import Glibc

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

    /// Resolves the host to all of its addresses. This may block for a long time, so it must run on
    /// a thread that may wait. The result is empty if the name does not exist or no name server
    /// answers.
    func resolved() -> [Address] {
        if let numeric { return [numeric] }
        var hints = addrinfo()
        hints.ai_socktype = CInt(SOCK_DGRAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(host, nil, &hints, &list) == 0 else { return [] }
        defer { freeaddrinfo(list) }
        var addresses: [Address] = []
        var entry = list
        while let present = entry {
            if let raw = present.pointee.ai_addr, let address = Address(raw, port: port),
                !addresses.contains(address)
            {
                addresses.append(address)
            }
            entry = present.pointee.ai_next
        }
        return addresses
    }
}
