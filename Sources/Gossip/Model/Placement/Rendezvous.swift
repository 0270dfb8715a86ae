public import Core

/// Computes which servers hold each room, by weighted rendezvous hashing over the servers of a view
/// (Thaler and Ravishankar 1998).
///
/// Every node computes the same result from the same view, so no directory is stored. Server i with
/// weight wᵢ gets the value eᵢ = -log₂(uᵢ) / wᵢ, where uᵢ is the hash of room and server, scaled to
/// 0..<1. The server with the lowest value owns the room.
///
/// So each server owns the share wᵢ / Σw of the rooms. A server that joins takes over only the
/// rooms that it will own, and a server that leaves gives away only its own. The successor is the
/// server with the lowest value outside the owner's zone, if there is another zone.
///
/// With regions or spot instances, `RegionMap` first narrows the choice of owner and successors.
public struct Rendezvous: Sendable {
    /// A server that may hold rooms.
    private struct Candidate {
        let id: NodeID
        let salt: UInt64
        let weight: UInt64
        /// Equal for servers of the same zone. If all servers are in one zone, each counts as a
        /// zone of its own.
        let zone: Int
    }

    /// The rank of one server for one key; see `precedes`.
    private struct Bid {
        var index: Int
        var hash: UInt64
        var negativeLog: UInt64
    }

    private let candidates: [Candidate]
    private let regions: RegionMap?
    private let weightsDiffer: Bool
    private let replicas: Int
    private let logarithms = BinaryLogarithm.table

    /// Places rooms on the serving servers of the view, or on the draining ones if no server is
    /// serving.
    ///
    /// - Parameter replicas: how many servers hold a room, 2 or 3.
    public init(_ view: View, replicas: Int = 2) {
        let serving = view.servers.filter { $0.state == .serving }
        self.init(
            serving.isEmpty ? view.servers.filter { $0.state == .draining } : serving,
            replicas: replicas)
    }

    init(_ servers: [View.Server], replicas: Int = 2) {
        precondition((2...3).contains(replicas), "a room has an owner and one or two successors")
        let zones = View.zones(of: servers)
        candidates = servers.enumerated().map { index, server in
            Candidate(
                id: server.id, salt: PlacementKey.mix(server.id.rawValue),
                weight: UInt64(server.weight),
                zone: zones.count < 2 ? index : zones.firstIndex(of: server.zone) ?? 0)
        }
        regions = RegionMap(servers)
        weightsDiffer = servers.contains { $0.weight != servers[0].weight }
        self.replicas = replicas
    }

    public func owner(of key: PlacementKey) -> NodeID? {
        ownerIndex(key).map { candidates[$0].id }
    }

    private func ownerIndex(_ key: PlacementKey) -> Int? {
        guard let regions, let home = regions.home(of: key) else {
            return best(key) { _ in true }?.index
        }
        return best(key) { regions.region(of: $0) == home }?.index
    }

    /// The servers that hold the key; nil if the view has no server that can.
    public func place(_ key: PlacementKey) -> Placement? {
        guard !candidates.isEmpty else { return nil }
        if let regions { return place(key, in: regions) }
        var first = bid(0, key)
        var second: Bid?
        for index in candidates.indices.dropFirst() {
            let bid = bid(index, key)
            let zone = candidates[index].zone
            if precedes(bid, first) {
                // The former first precedes every earlier second.
                if candidates[first.index].zone != zone { second = first }
                first = bid
            } else if candidates[first.index].zone != zone {
                if second.map({ precedes(bid, $0) }) ?? true { second = bid }
            }
        }
        let owner = candidates[first.index]
        guard let second else { return Placement(owner: owner.id, successor: nil, third: nil) }
        let successor = candidates[second.index]
        return Placement(
            owner: owner.id, successor: successor.id,
            third: replicas == 3 ? third(key, owner, successor) : nil)
    }

    private func place(_ key: PlacementKey, in regions: RegionMap) -> Placement? {
        guard let owner = ownerIndex(key) else { return nil }
        func holder(after successor: Int?) -> Int? {
            for rank in RegionMap.ranks {
                let found = best(key) {
                    $0 != owner && $0 != successor
                        && regions.rank($0, owner: owner, successor: successor) == rank
                }
                if let found { return found.index }
            }
            return nil
        }
        let successor = holder(after: nil)
        let third = replicas == 3 ? holder(after: successor) : nil
        return Placement(
            owner: candidates[owner].id, successor: successor.map { candidates[$0].id },
            third: third.map { candidates[$0].id })
    }

    /// Whether some room may have both its owner and its successor among these servers.
    package func mayPlaceBothCopies(on servers: Set<NodeID>) -> Bool {
        let inside = candidates.indices.filter { servers.contains(candidates[$0].id) }
        return inside.contains { owner in
            func rank(_ index: Int) -> Int {
                regions?.rank(index, owner: owner, successor: nil)
                    ?? (candidates[index].zone == candidates[owner].zone ? 1 : 0)
            }
            let best = candidates.indices.lazy.filter { $0 != owner }.map(rank).min()
            return best == nil || inside.contains { $0 != owner && rank($0) == best }
        }
    }

    /// Draws random room codes until `wanted` owns one. New rooms are directed to a server by the
    /// choice of their code, so no directory is needed. Returns nil after `triesMax` draws without
    /// success.
    ///
    /// - Parameter region: the region whose prefix the code gets; empty for any code.
    public func code(
        ownedBy wanted: NodeID, region: String = "", triesMax: Int = 4_096,
        using generator: inout some RandomNumberGenerator
    ) -> UInt32? {
        guard let index = candidates.firstIndex(where: { $0.id == wanted }) else { return nil }
        let codes = Self.codes(of: region)
        for _ in 0..<triesMax {
            let code = UInt32.random(in: codes, using: &generator)
            if isOwner(index, of: PlacementKey(code: code)) { return code }
        }
        return nil
    }

    /// The room codes with a region's prefix; all codes if the name is empty.
    public static func codes(of region: String) -> Range<UInt32> {
        guard !region.isEmpty else { return 0..<1 << 30 }
        let prefix = RegionMap.prefix(of: region)
        return prefix << RegionMap.suffixBits..<(prefix + 1) << RegionMap.suffixBits
    }

    /// Faster than `ownerIndex`, because it stops at the first better server.
    private func isOwner(_ index: Int, of key: PlacementKey) -> Bool {
        let home = regions?.home(of: key)
        func competes(_ other: Int) -> Bool { home == nil || regions?.region(of: other) == home }
        let own = bid(index, key)
        return competes(index)
            && !candidates.indices.contains { competes($0) && precedes(bid($0, key), own) }
    }

    /// The best server in a third zone, or the best of the remaining servers if there is no third
    /// zone.
    private func third(_ key: PlacementKey, _ owner: Candidate, _ successor: Candidate) -> NodeID? {
        let zones = [owner.zone, successor.zone]
        let elsewhere = candidates.contains { !zones.contains($0.zone) }
        let found = best(key) { index in
            let candidate = candidates[index]
            return elsewhere
                ? !zones.contains(candidate.zone)
                : candidate.id != owner.id && candidate.id != successor.id
        }
        return found.map { candidates[$0.index].id }
    }

    /// The eligible server with the lowest value.
    @inline(__always)
    private func best(_ key: PlacementKey, among isEligible: (Int) -> Bool) -> Bid? {
        var best: Bid?
        for index in candidates.indices where isEligible(index) {
            let bid = bid(index, key)
            if best.map({ precedes(bid, $0) }) ?? true { best = bid }
        }
        return best
    }

    @inline(__always)
    private func bid(_ index: Int, _ key: PlacementKey) -> Bid {
        let hash = PlacementKey.mix(key.hash ^ candidates[index].salt)
        let negativeLog =
            weightsDiffer ? BinaryLogarithm.negativeLog(of: hash, table: logarithms) : 0
        return Bid(index: index, hash: hash, negativeLog: negativeLog)
    }

    /// Whether `one` has a lower value e than `other`.
    ///
    /// The fractions are compared by cross-multiplication: 43 bits of scarcity and 20 of weight fit
    /// into 64 bits. Equal weights need no logarithm, because a greater hash never has a greater
    /// scarcity.
    @inline(__always)
    private func precedes(_ one: Bid, _ other: Bid) -> Bool {
        if weightsDiffer {
            let left = one.negativeLog * candidates[other.index].weight
            let right = other.negativeLog * candidates[one.index].weight
            if left != right { return left < right }
        }
        if one.hash != other.hash { return one.hash > other.hash }
        return candidates[one.index].id < candidates[other.index].id
    }
}

/// The servers that hold a room: the owner runs it, the successors store a copy.
public struct Placement: Equatable, Sendable {
    public let owner: NodeID
    /// Nil if there is only one server.
    public let successor: NodeID?
    /// The second successor. Nil unless three replicas are configured and there are three servers.
    public let third: NodeID?
}
