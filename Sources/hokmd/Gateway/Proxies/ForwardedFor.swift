internal import Core
internal import Gossip
internal import NIOHTTP1

/// Parses the `X-Forwarded-For` header, to which each proxy appends the address that it received
/// the request from.
enum ForwardedFor {
    /// Returns the client's address: the last one that does not belong to a trusted proxy. The
    /// client itself may have invented any address before that one.
    ///
    /// - Parameter isTrusted: whether an address belongs to a trusted proxy.
    /// - Returns: `nil` if the header is missing or its last entry is not an address.
    static func client(_ headers: HTTPHeaders, isTrusted: (Address) -> Bool) -> Address? {
        var client: Address?
        for entry in headers[canonicalForm: "x-forwarded-for"].reversed() {
            guard let address = address(entry) else { return client }
            client = address
            guard isTrusted(address) else { return client }
        }
        return client
    }

    /// Parses an address with or without a port: `192.0.2.7:1234`, `[2001:db8::7]:1234`.
    private static func address(_ entry: Substring) -> Address? {
        if let address = Address(host: String(entry), port: 0) { return address }
        if entry.hasPrefix("["), let end = entry.firstIndex(of: "]") {
            return Address(host: String(entry[..<end].dropFirst()), port: 0)
        }
        guard let colon = entry.lastIndex(of: ":") else { return nil }
        return Address(host: String(entry[..<colon]), port: 0)
    }
}
