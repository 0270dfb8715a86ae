internal import Core
internal import Glibc

/// Chooses which of this machine's addresses the node announces to other nodes.
struct OwnAddress {
    /// The address that the socket is bound to. It stands for all addresses of a family.
    let bound: Address
    /// The source address of packets to a target; nil if there is no route to it.
    var source: (Address) -> Address? = OwnAddress.source(towards:)
    /// The addresses of the machine's interfaces, without loopback and link-local addresses.
    var interfaces: () -> [Address] = OwnAddress.interfaces

    /// Addresses for documentation (RFC 5737, RFC 3849). The route to them is the default route.
    private static let anywhere = ["192.0.2.1", "2001:db8::1"]
        .compactMap { Address(host: $0, port: 9) }

    /// Whether all seeds are on this machine. Then the cluster is for trying out, and other
    /// machines do not need to reach it.
    ///
    /// - Parameter seeds: the addresses of each seed; empty for one that is not resolved yet.
    static func areLocal(_ seeds: [[Address]]) -> Bool {
        !seeds.isEmpty && seeds.allSatisfy { !$0.isEmpty && $0.allSatisfy(\.isLoopback) }
    }

    /// The address for a node that has not joined yet. In this order: the source address of packets
    /// to the seeds and members, that of the default route, or that of any interface, for a network
    /// without a default route. The loopback address is used if the seeds are local or if there is
    /// no other address yet.
    ///
    /// Loopback seeds are skipped, because the seeds may include this node itself, and `/etc/hosts`
    /// often maps a machine's own name to a loopback address.
    func towards(seeds: [[Address]], members: [Address]) -> Address {
        if !Self.areLocal(seeds) {
            if let own = routedSource(to: seeds.joined() + members + Self.anywhere) { return own }
            if let own = interfaces().first(where: isOurFamily) { return with(own) }
        }
        return with(Address(ipv4: 0x7F00_0001, port: 0))
    }

    /// The address for a node that other members know at `home`. This is `home` while the machine
    /// has that address, otherwise the source address of packets to the other members. Nil if there
    /// is no route to them: while a cable is unplugged, the address of another interface, for
    /// example one for containers, would be wrong.
    func ofMember(home: Address, others: [Address]) -> Address? {
        let isHome = interfaces().contains { $0.high == home.high && $0.low == home.low }
        return isHome ? home : routedSource(to: others)
    }

    private func routedSource(to targets: [Address]) -> Address? {
        for target in targets where !target.isLoopback && isOurFamily(target) {
            if let source = source(target), !source.isLoopback { return with(source) }
        }
        return nil
    }

    private func isOurFamily(_ address: Address) -> Bool { address.isIPv4 || !bound.isIPv4 }

    private func with(_ address: Address) -> Address {
        Address(high: address.high, low: address.low, port: bound.port)
    }

    /// Connecting a UDP socket only selects a route. It sends no packet.
    private static func source(towards target: Address) -> Address? {
        let family = target.isIPv4 ? AF_INET : AF_INET6
        let descriptor = socket(family, CInt(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        let connected = target.withSocketAddress(asIPv6: !target.isIPv4) {
            connect(descriptor, $0, $1)
        }
        guard connected == 0, let own = Address(boundTo: descriptor), !own.isUnspecified else {
            return nil
        }
        return own
    }

    private static func interfaces() -> [Address] {
        var list: UnsafeMutablePointer<ifaddrs>?
        guard getifaddrs(&list) == 0 else { return [] }
        defer { freeifaddrs(list) }
        var addresses: [Address] = []
        var next = list
        while let entry = next?.pointee {
            next = entry.ifa_next
            guard entry.ifa_flags & UInt32(IFF_RUNNING) != 0,
                let address = entry.ifa_addr.flatMap({ Address($0, port: 0) }),
                !address.isLoopback, !address.isLinkLocal
            else { continue }
            addresses.append(address)
        }
        return addresses
    }
}

extension Address {
    /// Whether this is a link-local address (169.254.0.0/16 or fe80::/10). It is only valid on one
    /// link, together with the link's name.
    fileprivate var isLinkLocal: Bool {
        isIPv4 ? (low >> 16) & 0xFFFF == 0xA9FE : high >> 54 == 0xFE80 >> 6
    }
}
