internal import Glibc

/// An IP address and a port. An IPv4 address is stored in its IPv6-mapped form (RFC 4291, section
/// 2.5.5.2), so that each address has exactly one value.
public struct Address: Hashable, Sendable, CustomStringConvertible {
    /// The 16 address bytes in network order, as two big-endian halves.
    public let high: UInt64
    public let low: UInt64
    public let port: UInt16

    private static let mappedPrefix: UInt64 = 0x0000_FFFF << 32

    public init(high: UInt64, low: UInt64, port: UInt16) {
        self.high = high
        self.low = low
        self.port = port
    }

    /// An IPv4 address. The highest byte of `ipv4` is the first one in dotted notation.
    public init(ipv4: UInt32, port: UInt16) {
        self.init(high: 0, low: Address.mappedPrefix | UInt64(ipv4), port: port)
    }

    /// Parses a numeric IPv4 or IPv6 address without brackets, port or scope. Host names are
    /// resolved by `NameLookup`.
    public init?(host: String, port: UInt16) {
        var ipv4 = in_addr()
        if inet_pton(AF_INET, host, &ipv4) == 1 {
            self.init(ipv4: UInt32(bigEndian: ipv4.s_addr), port: port)
            return
        }
        var ipv6 = in6_addr()
        guard inet_pton(AF_INET6, host, &ipv6) == 1 else { return nil }
        let halves = withUnsafeBytes(of: ipv6) {
            (
                $0.loadUnaligned(as: UInt64.self),
                $0.loadUnaligned(fromByteOffset: 8, as: UInt64.self)
            )
        }
        self.init(high: UInt64(bigEndian: halves.0), low: UInt64(bigEndian: halves.1), port: port)
    }

    public func with(port: UInt16) -> Address { Address(high: high, low: low, port: port) }

    public func hasHost(of other: Address) -> Bool { high == other.high && low == other.low }

    public var isIPv4: Bool { high == 0 && low >> 32 == 0xFFFF }

    public var isLoopback: Bool {
        isIPv4 ? (low >> 24) & 0xFF == 127 : high == 0 && low == 1
    }

    /// Whether the address is in 169.254.0.0/16 or fe80::/10.
    package var isLinkLocal: Bool {
        isIPv4 ? (low >> 16) & 0xFFFF == 0xA9FE : high >> 54 == 0xFE80 >> 6
    }

    /// Whether the address is 0.0.0.0 or ::. A node can listen on it, but not send to it.
    /// Whether clients on the internet could reach it: it is in no range of RFC 1918, RFC 6598 or RFC 4193.
    package var isPublic: Bool {
        guard isIPv4 else { return high >> 61 == 1 }
        let number = UInt32(truncatingIfNeeded: low)
        let isPrivate =
            number >> 24 == 10 || number >> 20 == 0xAC1 || number >> 16 == 0xC0A8
            || number >> 22 == 0x191
        return !isPrivate && !isLoopback && !isLinkLocal
    }

    public var isUnspecified: Bool {
        high == 0 && (low == 0 || low == Address.mappedPrefix)
    }

    /// The numeric address without the port.
    public var host: String {
        var text = [CChar](repeating: 0, count: Int(INET6_ADDRSTRLEN))
        if isIPv4 {
            var address = in_addr(s_addr: UInt32(truncatingIfNeeded: low).bigEndian)
            inet_ntop(AF_INET, &address, &text, socklen_t(text.count))
        } else {
            var halves = (high.bigEndian, low.bigEndian)
            inet_ntop(AF_INET6, &halves, &text, socklen_t(text.count))
        }
        return String(decoding: text.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
    }

    public var description: String { isIPv4 ? "\(host):\(port)" : "[\(host)]:\(port)" }

    public func encode(into writer: inout WireWriter) {
        writer.byte(isIPv4 ? 4 : 6)
        if isIPv4 {
            writer.fixed(UInt32(truncatingIfNeeded: low))
        } else {
            writer.fixed(high)
            writer.fixed(low)
        }
        writer.fixed(port)
    }

    @_lifetime(reader: copy reader)
    public init(from reader: inout WireReader) throws(WireError) {
        switch try reader.byte() {
        case 4:
            self.init(ipv4: try reader.fixed(), port: try reader.fixed())
        case 6:
            self.init(high: try reader.fixed(), low: try reader.fixed(), port: try reader.fixed())
        default:
            throw .badValue
        }
    }
}
