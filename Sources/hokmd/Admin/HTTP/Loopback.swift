/// Recognizes this machine's loopback names and addresses, which no other machine can reach.
package enum Loopback {
    package static func includes(_ host: String) -> Bool {
        let host = host.lowercased()
        if host == "localhost" || host == "::1" { return true }
        // An IPv4-mapped address, as an IPv6 socket reports it (RFC 4291, section 2.5.5.2).
        let mapped = "::ffff:"
        let ipv4 = host.dropFirst(host.hasPrefix(mapped) ? mapped.count : 0)
        let parts = ipv4.split(separator: ".", omittingEmptySubsequences: false)
        return parts.count == 4 && parts[0] == "127" && parts.allSatisfy { UInt8($0) != nil }
    }
}
