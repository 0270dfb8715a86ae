package import Core
package import Glibc
package import NIOCore

/// Converts addresses from and to the system's `sockaddr`.
///
/// The fields are read and written by their offsets in Linux's layout: the family as a 16-bit
/// number and the port; then the address for IPv4, or a flow label, the address and a scope for
/// IPv6. The fields of `sockaddr_in` can't be used by name here, because next to NIO the Swift
/// compiler attributes them to a hidden module.
extension Address {
    private static let addressOffsetIPv4 = 4
    private static let addressOffsetIPv6 = 8
    private static let bytesCountIPv4 = 16
    private static let bytesCountIPv6 = 28

    /// Returns nil if the address does not belong to an IP family.
    package init?(_ raw: UnsafePointer<sockaddr>, port: UInt16? = nil) {
        let bytes = UnsafeRawPointer(raw)
        let own = UInt16(bigEndian: bytes.loadUnaligned(fromByteOffset: 2, as: UInt16.self))
        switch CInt(raw.pointee.sa_family) {
        case AF_INET:
            let address = bytes.loadUnaligned(
                fromByteOffset: Address.addressOffsetIPv4, as: UInt32.self)
            self.init(ipv4: UInt32(bigEndian: address), port: port ?? own)
        case AF_INET6:
            let high = bytes.loadUnaligned(
                fromByteOffset: Address.addressOffsetIPv6, as: UInt64.self)
            let low = bytes.loadUnaligned(
                fromByteOffset: Address.addressOffsetIPv6 + 8, as: UInt64.self)
            self.init(
                high: UInt64(bigEndian: high), low: UInt64(bigEndian: low), port: port ?? own)
        default:
            return nil
        }
    }

    /// The address that a socket is bound to.
    package init?(boundTo descriptor: CInt) {
        var storage = InlineArray<16, UInt64>(repeating: 0)
        var length = socklen_t(MemoryLayout<InlineArray<16, UInt64>>.size)
        let address = withUnsafeMutablePointer(to: &storage) { storage in
            storage.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                getsockname(descriptor, $0, &length) == 0 ? Address($0) : nil
            }
        }
        guard let address else { return nil }
        self = address
    }

    /// Passes the address to `body` in the system's form. An IPv6 socket needs IPv4 addresses in
    /// their IPv6-mapped form.
    package func withSocketAddress<Result>(
        asIPv6: Bool, _ body: (UnsafePointer<sockaddr>, socklen_t) -> Result
    ) -> Result {
        var storage = InlineArray<4, UInt64>(repeating: 0)
        return withUnsafeMutablePointer(to: &storage) { storage in
            let bytes = UnsafeMutableRawPointer(storage)
            bytes.storeBytes(of: UInt16(asIPv6 ? AF_INET6 : AF_INET), as: UInt16.self)
            bytes.storeBytes(of: port.bigEndian, toByteOffset: 2, as: UInt16.self)
            if asIPv6 {
                let offset = Address.addressOffsetIPv6
                bytes.storeBytes(of: high.bigEndian, toByteOffset: offset, as: UInt64.self)
                bytes.storeBytes(of: low.bigEndian, toByteOffset: offset + 8, as: UInt64.self)
            } else {
                bytes.storeBytes(
                    of: UInt32(truncatingIfNeeded: low).bigEndian,
                    toByteOffset: Address.addressOffsetIPv4, as: UInt32.self)
            }
            let count = asIPv6 ? Address.bytesCountIPv6 : Address.bytesCountIPv4
            return storage.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                body($0, socklen_t(count))
            }
        }
    }
}

/// Converts addresses from and to NIO's type.
extension Address {
    /// Returns nil if the address does not belong to an IP family.
    package init?(_ address: SocketAddress?) {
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
