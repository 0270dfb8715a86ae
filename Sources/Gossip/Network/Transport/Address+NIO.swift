package import Core
package import NIOCore

/// Converts addresses from and to NIO's type.
extension Address {
    /// Returns nil if the address does not belong to an IP family.
    init?(_ address: SocketAddress?) {
        guard let address, let converted = address.withSockAddr({ raw, _ in Address(raw) }) else {
            return nil
        }
        self = converted
    }

    /// Nil if NIO can't parse the address, which does not happen with a valid one.
    package var socketAddress: SocketAddress? {
        try? SocketAddress(ipAddress: host, port: Int(port))
    }
}
