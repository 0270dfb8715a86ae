public import Core

/// A range of IP addresses with a common prefix, written in CIDR notation (RFC 4632): `10.0.0.0/8`,
/// `2001:db8::/32`, or a single address.
public struct AddressNetwork: Hashable, Sendable, CustomStringConvertible {
    private let first: Address
    /// The length of the common prefix, out of 128 bits. IPv4 networks are stored as IPv4-mapped
    /// IPv6 addresses.
    private let bits: Int

    /// Parses an address with an optional prefix length.
    ///
    /// - Returns: `nil` if the text is invalid or has bits set after the prefix, which is probably
    ///   a typing error.
    public init?(_ text: some StringProtocol) {
        let parts = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
        guard let address = Address(host: String(parts[0]), port: 0) else { return nil }
        let whole = address.isIPv4 ? 32 : 128
        var length = whole
        if parts.count == 2 {
            let digits = parts[1]
            guard (1...3).contains(digits.utf8.count),
                digits.utf8.allSatisfy({ (0x30...0x39).contains($0) }),
                let number = Int(digits), number <= whole
            else { return nil }
            length = number
        }
        bits = length + 128 - whole
        first = address
        guard Self.head(of: address, bits) == (address.high, address.low) else { return nil }
    }

    public func contains(_ address: Address) -> Bool {
        Self.head(of: address, bits) == (first.high, first.low)
    }

    /// Returns the address with all bits after the prefix set to zero.
    private static func head(of address: Address, _ bits: Int) -> (UInt64, UInt64) {
        let high = bits >= 64 ? UInt64.max : ~(UInt64.max >> UInt64(bits))
        let low = bits <= 64 ? 0 : bits == 128 ? UInt64.max : ~(UInt64.max >> UInt64(bits - 64))
        return (address.high & high, address.low & low)
    }

    public var description: String { "\(first.host)/\(first.isIPv4 ? bits - 96 : bits)" }
}
