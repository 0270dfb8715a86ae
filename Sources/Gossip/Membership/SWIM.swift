public import Core

/// The membership protocol of one node: SWIM (Das, Gupta and Motivala, 2002) with Lifeguard
/// (Dadgar, Phillips and Currey, 2018), on sealed packets.
///
/// The type does no I/O and reads no clock. Its driver passes in events with `receive`, `advance`
/// and the other inputs, and then takes the results from `pollSend` and `pollEvent` until both are
/// empty. It must call `advance` at `nextDeadline` at the latest.
///
/// The table contains only this node's opinion of which members have failed. It does not prove that
/// a member has ended.
public struct SWIM: Sendable {
    public let configuration: SWIMConfiguration
    public internal(set) var table: MemberTable
    public internal(set) var keyring: Keyring
    public internal(set) var awareness = Awareness()
    public internal(set) var counters = GossipCounters()
    /// Whether this node has concluded that it is cut off from the other members.
    public internal(set) var isIsolated = false
    public internal(set) var hasJoined = false
    var nameLoss: NameLoss?
    public internal(set) var leaving: Leave?

    public internal(set) var now: Instant
    var scheduled = Instant.never
    var generator: Randomness
    var seal: Seal
    let challenge: Challenge
    var sequence: UInt64 = 0
    var peers = Peers()
    var news = Dissemination()
    var outbox = Ring<Intent>(limit: GossipLimits.outboxMax)
    var events = Ring<GossipEvent>(limit: GossipLimits.eventsMax)
    var outstanding = PendingPings()
    var probes: [Probe] = []
    var relays: [Relay] = []
    var requests: [StreamRequest] = []
    var requestCount: UInt32 = 0
    var revival: Revival?
    var sync: Sync?
    var announcements = Announcements()
    var keyOperation: KeyOperation?
    var keyUses = KeyUses()
    var filedKeys: [UInt32]?
    /// The last packet that this node could not open, because it lacks the key or belongs to
    /// another cluster.
    public internal(set) var foreign: (address: Address, keyID: UInt32)?
    /// Seconds since 1970, as the owner last set them.
    var wallClock: UInt64 = 0
    var challengeBudget = ChallengeBudget()
    var cookies = Cookies()
    var isolation: Isolation
    var schedule: Schedule

    // Buffers that are reused from packet to packet.
    var plain: [UInt8] = []
    var writer = WireWriter(reserving: GossipLimits.packetBytesMax)
    var piece = WireWriter(reserving: GossipLimits.packetBytesMax)
    var chosen: [Int] = []

    /// - Parameter sum: replaces the cryptographic seal in simulations; nil otherwise.
    public init(
        _ configuration: SWIMConfiguration, generator: Randomness, now: Instant,
        sum: PacketSum? = nil
    ) {
        self.configuration = configuration
        self.generator = generator
        self.now = now
        keyring = configuration.keyring
        seal = Seal(cluster: configuration.cluster, sum: sum)
        challenge = Challenge(using: &self.generator)
        isolation = Isolation(lastAck: now)
        schedule = Schedule(
            period: now.advanced(
                by: self.generator.duration(in: .zero...configuration.timing.period)),
            seeds: now, pushPull: now.advanced(by: configuration.timing.pushPull))
        table = MemberTable(
            own: Member(
                name: configuration.name, address: configuration.address,
                incarnation: Incarnation(instance: configuration.instance),
                metadata: configuration.metadata), now: now)
        reschedule()
    }

    var timing: Timing { configuration.timing }
    public var own: Member { table.own }

    /// When `advance` must be called next, unless another input comes first.
    public var nextDeadline: Instant { scheduled }

    public mutating func pollEvent() -> GossipEvent? { events.popFirst() }

    /// When this node last received a packet from the member directly; nil if it never did in the
    /// member's current instance.
    public func lastHeard(_ id: NodeID) -> Instant? { peers[id]?.lastHeard }

    /// When the member's machine refused this node's connection. Nil if it did not, if that was
    /// longer ago than `Timing.refusalMax`, or if the member sent a packet since.
    func refusal(at position: Int) -> Instant? {
        guard let refused = table.entries[position].refused,
            refused.duration(to: now) < timing.refusalMax
        else { return nil }
        return refused
    }

    // MARK: Inputs of the owner

    /// Announces new metadata of this node.
    public mutating func update(_ metadata: Metadata, now: Instant) {
        begin(now)
        defer { end() }
        guard metadata != own.metadata, leaving == nil else { return }
        table.update(0) { entry in
            entry.member.metadata = metadata
            entry.member.incarnation.counter &+= 1
        }
        tell(.member(own.id))
    }

    /// Announces a new address of this node. The instance stays the same, so other members don't
    /// treat this as a second node with the same name.
    public mutating func move(to address: Address, now: Instant) {
        begin(now)
        defer { end() }
        let former = own.address
        guard address != former, leaving == nil else { return }
        table.update(0) { entry in
            entry.member.address = address
            entry.member.incarnation.counter &+= 1
        }
        tell(.member(own.id))
        // Other nodes on this machine moved with it. Each of them would search for the others at
        // the old address.
        let neighbours = table.entries.dropFirst().map(\.member.address)
            .filter { $0.high == former.high && $0.low == former.low }
            .map { Address(high: address.high, low: address.low, port: $0.port) }
        meet(neighbours, now: now)
    }

    /// Changes to a later instance than the given one. This is needed if another node remembers
    /// that instance as this node's, because the clock was set back.
    public mutating func outlive(_ instance: UInt64, now: Instant) {
        begin(now)
        defer { end() }
        guard instance > own.incarnation.instance, leaving == nil else { return }
        beginLife(after: instance)
    }

    /// Contacts these addresses, except this node's own and those of present members.
    public mutating func meet(_ addresses: [Address], now: Instant) {
        begin(now)
        defer { end() }
        for address in addresses.prefix(64) where address != own.address {
            guard !table.entries.contains(where: { isPresent($0, at: address) }) else { continue }
            contact(address, target: nil)
        }
    }

    /// Probes a member at once because something outside of gossip suggests that it is gone, for
    /// example a broken link or a refused connection. The hint itself does not count against the
    /// member. A failed probe counts as one accuser.
    public mutating func hint(_ id: NodeID, now: Instant) {
        begin(now)
        defer { end() }
        guard let position = table.position(of: id), position > 0, leaving == nil,
            table.entries[position].member.status.isPresent,
            !probes.contains(where: { $0.target == id && $0.isHinted }),
            probes.count(where: \.isHinted) < GossipLimits.hintedProbesMax
        else { return }
        probes.removeAll { $0.target == id }
        startProbe(position, isHinted: true)
    }

    /// Sends bytes to one member, by datagram if they fit, otherwise by stream. Delivery is best
    /// effort.
    public mutating func send(_ bytes: [UInt8], to id: NodeID, now: Instant) {
        precondition(bytes.count <= GossipLimits.messageBytesMax, "a message has at most 256 KiB")
        begin(now)
        defer { end() }
        guard let position = table.position(of: id), position > 0 else { return }
        let address = table.entries[position].member.address
        if bytes.count <= GossipLimits.datagramMessageBytesMax {
            enqueue(Intent(to: address, recipient: id, message: .message(bytes)))
        } else {
            request(address, target: id, .message(bytes))
        }
    }

    /// Sends bytes to all members, to each once and in no particular order. Every present member
    /// gets them directly at once. Gossip reaches those that did not receive this packet.
    public mutating func announce(_ bytes: [UInt8], now: Instant) {
        precondition(bytes.count <= GossipLimits.broadcastBytesMax, "at most 513 bytes")
        begin(now)
        defer { end() }
        let key = announcements.make(bytes, origin: own.id, instance: own.incarnation.instance)
        guard let announcement = announcements[key] else { return }
        // Gossip alone might not reach every member, since all copies of an item may go to the same
        // few.
        for member in table.entries.dropFirst().map(\.member) where member.status.isPresent {
            enqueue(
                Intent(
                    to: member.address, recipient: member.id, message: .announcement(announcement),
                    carriesNews: false))
        }
        tell(.announcement(key))
    }

    /// Marks a failed member as having left, because an operator declared that it will not return.
    /// If the member is alive after all, its own messages correct this.
    public mutating func dismiss(_ id: NodeID, now: Instant) {
        begin(now)
        defer { end() }
        guard let member = table[id]?.member, member.status == .failed else { return }
        applyLeft(id, member.incarnation)
    }

    /// The number of stream requests that wait for an answer.
    public var requestsUnderWay: Int { requests.count }

    private func isPresent(_ entry: MemberTable.Entry, at address: Address) -> Bool {
        entry.member.status.isPresent && entry.member.address == address
    }
}
