public import Core

/// The members that a node knows, itself first.
///
/// The table keeps a hash of the present members that does not depend on their order. Two nodes
/// compare these eight bytes to find out whether their tables are equal.
public struct MemberTable: Sendable {
    /// A member's record, and what this node has measured itself.
    public struct Entry: Sendable {
        public internal(set) var member: Member
        public internal(set) var suspicion: Suspicion?
        var roundTrip = RoundTrip()
        /// When the status last changed.
        public internal(set) var since: Instant
        /// When this node last contacted the member outside of probing.
        var contacted = Instant.origin
        /// When the member's machine refused this node's connection. Nil again once the member
        /// sends a packet or has a newer record.
        public internal(set) var refused: Instant?
    }

    /// The number of buckets in a digest. Each member belongs to one of them.
    public static let bucketsCount = 32

    public private(set) var entries: [Entry] = []
    private var index: [NodeID: Int] = [:]
    /// The order in which members are probed. It is shuffled after each round.
    private var order: [NodeID] = []
    private var cursor = 0
    /// The sum of the hashes of (id, incarnation) over all present members.
    public private(set) var hash: UInt64 = 0
    private(set) var buckets = InlineArray<32, UInt32>(repeating: 0)
    /// The number of members that are alive or suspect, including this node.
    public private(set) var presentCount = 0
    var hasAbsentMember: Bool { presentCount < entries.count }
    public private(set) var suspects: [NodeID] = []
    public private(set) var failedCount = 0

    public init(own: Member, now: Instant) {
        insert(own, now: now)
    }

    public var own: Member { entries[0].member }
    var ownIncarnation: Incarnation { entries[0].member.incarnation }

    public func position(of id: NodeID) -> Int? { index[id] }

    public subscript(id: NodeID) -> Entry? {
        guard let position = index[id] else { return nil }
        return entries[position]
    }

    public mutating func insert(_ member: Member, now: Instant) {
        precondition(index[member.id] == nil, "a member is inserted once")
        index[member.id] = entries.count
        entries.append(Entry(member: member, since: now))
        if entries.count > 1 { order.append(member.id) }
        count(entries.count - 1, as: 1)
    }

    /// Changes a member and updates the hashes and counts.
    mutating func update<Result>(
        _ position: Int, _ change: (inout Entry) -> Result
    ) -> Result {
        count(position, as: -1)
        defer { count(position, as: 1) }
        return change(&entries[position])
    }

    /// Changes only fields that the hashes and counts do not depend on.
    mutating func annotate<Result>(_ position: Int, _ change: (inout Entry) -> Result) -> Result {
        change(&entries[position])
    }

    mutating func remove(_ id: NodeID) {
        guard let position = index[id], position > 0 else { return }
        count(position, as: -1)
        index[id] = nil
        let last = entries.count - 1
        if position != last {
            entries.swapAt(position, last)
            index[entries[position].member.id] = position
        }
        entries.removeLast()
        if let place = order.firstIndex(of: id) {
            order.remove(at: place)
            if place < cursor { cursor -= 1 }
        }
    }

    /// The next member to probe. Each member is probed once a round, in a new random order each
    /// round. Returns nil if there is no other member.
    mutating func nextProbed(using generator: inout Randomness) -> Int? {
        for _ in 0..<(order.count + 1) {
            if cursor >= order.count {
                cursor = 0
                order.shuffle(using: &generator)
            }
            guard cursor < order.count else { return nil }
            let id = order[cursor]
            cursor += 1
            if let position = index[id], entries[position].member.status.isPresent {
                return position
            }
        }
        return nil
    }

    /// Chooses up to `count` random members, without this node, that satisfy `condition`.
    func choose(
        _ count: Int, using generator: inout Randomness, into chosen: inout [Int],
        where condition: (Entry) -> Bool
    ) {
        chosen.removeAll(keepingCapacity: true)
        guard entries.count > 1 else { return }
        // Random tries succeed fast if many members qualify. If few do, the walk from a random
        // start finds them all.
        for _ in 0..<(3 * count) where chosen.count < count {
            let position = Int.random(in: 1..<entries.count, using: &generator)
            if condition(entries[position]), !chosen.contains(position) { chosen.append(position) }
        }
        guard chosen.count < count else { return }
        let start = Int.random(in: 1..<entries.count, using: &generator)
        for step in 0..<(entries.count - 1) where chosen.count < count {
            let position = 1 + (start - 1 + step) % (entries.count - 1)
            if condition(entries[position]), !chosen.contains(position) { chosen.append(position) }
        }
    }

    static func bucket(of id: NodeID) -> Int { Int(id.rawValue % UInt64(bucketsCount)) }

    private mutating func count(_ position: Int, as sign: Int) {
        let member = entries[position].member
        if member.status == .failed { failedCount += sign }
        if member.status == .suspect {
            if sign > 0 {
                suspects.append(member.id)
            } else {
                suspects.removeAll { $0 == member.id }
            }
        }
        guard member.status.isPresent else { return }
        presentCount += sign
        let hash = MemberTable.hash(of: member)
        let bucket = MemberTable.bucket(of: member.id)
        if sign > 0 {
            self.hash &+= hash
            buckets[bucket] &+= UInt32(truncatingIfNeeded: hash)
        } else {
            self.hash &-= hash
            buckets[bucket] &-= UInt32(truncatingIfNeeded: hash)
        }
    }

    /// SplitMix64's finaliser. It needs no protection against chosen input, because only members
    /// can create the values.
    private static func hash(of member: Member) -> UInt64 {
        var value = member.id.rawValue
        value = mixed(value ^ mixed(member.incarnation.instance))
        return mixed(value ^ UInt64(member.incarnation.counter))
    }

    private static func mixed(_ value: UInt64) -> UInt64 {
        var value = value &+ 0x9E37_79B9_7F4A_7C15
        value = (value ^ (value >> 30)) &* 0xBF58_476D_1CE4_E5B9
        value = (value ^ (value >> 27)) &* 0x94D0_49BB_1331_11EB
        return value ^ (value >> 31)
    }
}
