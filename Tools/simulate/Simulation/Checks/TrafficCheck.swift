internal import Core
internal import Gossip

/// Checks the part of invariant G1 about sent packets: a sender that has proven nothing receives at
/// most as many bytes as arrived from its address.
package struct TrafficCheck: Sendable {
    private struct Pair: Hashable, Sendable {
        let node: Int
        let address: Address
    }

    /// Every address that a node has had.
    private var known: Set<Address> = []
    /// How many bytes may still be sent to an unproven address: the size of the last packet from
    /// there.
    private var allowances: [Pair: Int] = [:]

    package init() {}

    mutating func knows(_ address: Address) { known.insert(address) }

    mutating func received(_ count: Int, at node: Int, from address: Address) {
        guard !known.contains(address) else { return }
        allowances[Pair(node: node, address: address)] = count
    }

    /// - Parameter isNode: whether a node listens at the address now. The address is then known.
    mutating func sent(
        _ count: Int, by node: Int, to address: Address, isNode: Bool, isStream: Bool
    ) -> (Violation.Invariant, String)? {
        let limit = isStream ? GossipLimits.frameBytesMax : GossipLimits.packetBytesMax
        guard count <= limit else {
            return (.bounds, "node \(node) sends \(count) bytes at once")
        }
        guard !isNode, !known.contains(address) else { return nil }
        let pair = Pair(node: node, address: address)
        guard let allowance = allowances[pair] else {
            return (.thirdAddress, "node \(node) writes to \(address)")
        }
        allowances[pair] = allowance - count
        guard count <= allowance else {
            return (.amplification, "node \(node) sends \(count) bytes to \(address) too many")
        }
        return nil
    }
}
