public import Core
public import Keys

/// The membership protocol of one node: SWIM (Das, Gupta and Motivala, 2002) with Lifeguard
/// (Dadgar, Phillips and Currey, 2018), on sealed packets.
///
/// The type does no I/O and reads no clock. Its driver passes in events with `receive`, `advance`
/// and the other inputs, and then takes the results from `pollSend` and `pollEvent` until both are
/// empty. It must call `advance` at `nextDeadline` at the latest.
///
/// The table contains only this node's opinion of which members have failed. It does not prove that
/// a member has ended.
///
/// `SWIM` passes each input to the part of the protocol that handles it. Each part has its own
/// state, and all of them work on one `MembershipState`.
public struct SWIM: Sendable {
    /// The simulator's checks read this after every step, since a getter may copy the machine.
    package internal(set) var node: MembershipState
    var opener: PacketOpener
    var packetWriter: PacketWriter
    var detector: FailureDetector
    var relays = ProbeRelays()
    var refuter = Refuter()
    var tableSync: TableSync
    var nameConflict = NameConflict()
    var keyManager = KeyManager()
    var leaving: LeaveAnnouncement?
    /// When `advance` must be called next, unless another input comes first.
    public private(set) var nextDeadline = Instant.never

    /// - Parameter sum: replaces the cryptographic seal in simulations; nil otherwise.
    public init(
        _ configuration: SWIMConfiguration, generator: Randomness, now: Instant,
        sum: PacketSum? = nil
    ) {
        node = MembershipState(configuration, generator: generator, now: now)
        opener = PacketOpener(
            seal: Seal(cluster: configuration.cluster, sum: sum), using: &node.generator)
        packetWriter = PacketWriter(seal: Seal(cluster: configuration.cluster, sum: sum))
        detector = FailureDetector(node: &node)
        tableSync = TableSync(firstExchange: now.advanced(by: configuration.timing.pushPull))
        end()
    }

    // MARK: State

    public var table: MemberTable { node.table }
    public var counters: GossipCounters { node.counters }
    public var now: Instant { node.now }
    public var own: Member { node.table.own }
    public var keyring: Keyring { node.keyring }
    public var awareness: Awareness { detector.awareness }
    public var hasJoined: Bool { node.join.hasJoined }
    public var isLeaving: Bool { leaving != nil }
    /// Whether this node has concluded that it is cut off from the other members.
    public var isIsolated: Bool { detector.isolation.isIsolated }

    /// When this node last received a packet from the member directly; nil if it never did in the
    /// member's current instance.
    public func lastReceived(_ id: NodeID) -> Instant? { node.peers[id]?.lastReceived }

    /// The number of stream requests that wait for an answer.
    public var pendingRequestCount: Int { node.outgoing.requests.count }

    // MARK: Outputs

    public mutating func pollEvent() -> GossipEvent? { node.events.popFirst() }

    /// Takes the next packet to send. Its sealed bytes replace the content of `buffer`.
    public mutating func pollSend(into buffer: inout [UInt8]) -> Outbound? {
        packetWriter.writeNext(into: &buffer, node: &node)
    }

    // MARK: Inputs of the owner

    /// Carries out everything that is due at `now`.
    public mutating func advance(to now: Instant) {
        begin(now)
        defer { end() }
        relays.stepRelays(node: &node)
        keyManager.stepKeyOperation(node: &node)
        if now >= node.join.nextAttempt { node.askForSeeds() }
        guard !node.isLeaving else {
            leaving?.step(node: &node)
            if now >= node.news.nextRound { node.gossip() }
            return
        }
        detector.stepProbes(node: &node)
        if now >= detector.nextPeriod {
            refuter.continueRevival(node: &node)
            detector.startPeriod(node: &node)
        }
        detector.isolation.updateIsolation(node: &node)
        detector.failExpiredSuspects(node: &node)
        if node.table.failedCount > 0, now >= detector.reconnector.nextContact {
            detector.reconnector.contactFailed(node: &node)
        }
        if now >= tableSync.nextExchange { tableSync.exchangeTables(node: &node) }
        tableSync.stepSync(node: &node)
        if now >= node.news.nextRound { node.gossip() }
    }

    /// Announces new metadata of this node.
    public mutating func update(_ metadata: Metadata, now: Instant) {
        begin(now)
        defer { end() }
        guard metadata != node.own.metadata, !node.isLeaving else { return }
        node.table.update(0) { entry in
            entry.member.metadata = metadata
            entry.member.incarnation.counter &+= 1
        }
        node.spread(.member(node.id))
    }

    /// Announces a new address of this node. The instance stays the same, so other members don't
    /// treat this as a second node with the same name.
    public mutating func move(to address: Address, now: Instant) {
        begin(now)
        defer { end() }
        let former = node.own.address
        guard address != former, !node.isLeaving else { return }
        node.table.update(0) { entry in
            entry.member.address = address
            entry.member.incarnation.counter &+= 1
        }
        node.spread(.member(node.id))
        // Other nodes on this machine moved with it. Each of them would search for the others at
        // the old address.
        let neighbours = node.table.entries.dropFirst().map(\.member.address)
            .filter { $0.high == former.high && $0.low == former.low }
            .map { Address(high: address.high, low: address.low, port: $0.port) }
        meet(neighbours, now: now)
    }

    /// Changes to a later instance than the given one. This is needed if another node remembers
    /// that instance as this node's, because the clock was set back.
    public mutating func adoptNewerInstance(_ instance: UInt64, now: Instant) {
        begin(now)
        defer { end() }
        guard instance > node.table.ownIncarnation.instance, !node.isLeaving else { return }
        node.adoptInstance(after: instance)
    }

    /// Contacts these addresses, except this node's own and those of present members.
    public mutating func meet(_ addresses: [Address], now: Instant) {
        begin(now)
        defer { end() }
        for address in addresses.prefix(64) where address != node.own.address {
            guard
                !node.table.entries.contains(where: {
                    $0.member.status.isPresent && $0.member.address == address
                })
            else { continue }
            node.contact(address, target: nil)
        }
    }

    /// Probes a member at once because something outside of gossip suggests that it is gone, for
    /// example a broken link or a refused connection. The hint itself does not count against the
    /// member. A failed probe counts as one accuser.
    public mutating func hint(_ id: NodeID, now: Instant) {
        begin(now)
        defer { end() }
        detector.probeAfterHint(id, node: &node)
    }

    /// Handles a view that this node has installed, and announces its lineage.
    public mutating func viewInstalled(_ view: View, now: Instant) {
        detector.isolation.isOnlyNodeInView = view.serversAndVoters == [node.id]
        var metadata = own.metadata
        guard metadata.lineage != view.lineage else { return }
        metadata.lineage = view.lineage
        update(metadata, now: now)
    }

    /// Sends bytes to one member, by datagram if they fit, otherwise by stream. Delivery is best
    /// effort.
    public mutating func send(_ bytes: [UInt8], to id: NodeID, now: Instant) {
        precondition(bytes.count <= GossipLimits.messageBytesMax, "a message has at most 256 KiB")
        begin(now)
        defer { end() }
        guard let position = node.table.position(of: id), position > 0 else { return }
        let address = node.table.entries[position].member.address
        if bytes.count <= GossipLimits.datagramMessageBytesMax {
            node.enqueue(OutgoingPacket(to: address, recipient: id, message: .message(bytes)))
        } else {
            node.request(address, target: id, .message(bytes))
        }
    }

    /// Records that the operating system could not send a packet.
    public mutating func sendFailed(to address: Address, now: Instant) {
        begin(now)
        defer { end() }
        node.counters.sendErrors += 1
        detector.isolation.recordSendError(now: now)
        detector.awareness.worsen()
        detector.isolation.updateIsolation(node: &node)
    }

    /// Sends bytes to all members, to each once and in no particular order. Every present member
    /// gets them directly at once. Gossip reaches those that did not receive this packet.
    public mutating func announce(_ bytes: [UInt8], now: Instant) {
        precondition(
            bytes.count <= GossipLimits.broadcastBytesMax, "a broadcast has at most 513 bytes")
        begin(now)
        defer { end() }
        let key = node.announcements.make(
            bytes, origin: node.id, instance: node.table.ownIncarnation.instance)
        guard let announcement = node.announcements[key] else { return }
        // Gossip alone might not reach every member, since all copies of an item may go to the same
        // few.
        for member in node.table.entries.dropFirst().map(\.member) where member.status.isPresent {
            node.enqueue(
                OutgoingPacket(
                    to: member.address, recipient: member.id, message: .announcement(announcement),
                    carriesNews: false))
        }
        node.spread(.announcement(key))
    }

    /// Marks a failed member as having left, because an operator declared that it will not return.
    /// If the member is alive after all, its own messages correct this.
    public mutating func dismiss(_ id: NodeID, now: Instant) {
        begin(now)
        defer { end() }
        guard let member = node.table[id]?.member, member.status == .failed else { return }
        applyLeft(id, member.incarnation)
    }

    /// Announces to every present member that this node leaves, and repeats it until each has
    /// acknowledged it. Ends with the event `leaveDone`. After this call the machine only answers
    /// requests.
    public mutating func leave(now: Instant) {
        begin(now)
        defer { end() }
        guard !node.isLeaving else { return }
        node.table.update(0) { entry in
            entry.member.incarnation.counter &+= 1
            entry.member.status = .left
        }
        detector.cancelProbes()
        refuter.cancelRevival()
        node.spread(.member(node.id))
        leaving = LeaveAnnouncement(now: now, node: &node)
        leaving?.step(node: &node)
    }

    // MARK: Keys

    /// Orders every present member to make a change of keys. The operation ends with the event
    /// `keyOperation`.
    ///
    /// A rotation consists of install, use and remove. Each step must be complete before the next
    /// one starts: a key may be used once every member has it, and removed once no member has used
    /// it for a minute.
    public mutating func change(_ order: KeyOrder, now: Instant) throws(KeyRefusal) {
        begin(now)
        defer { end() }
        try keyManager.startOperation(order, now: now, node: &node)
    }

    /// The generation to put into a `use` order, so that every member changes to the same one.
    public var nextKeyGeneration: UInt32 { node.keyring.generation + 1 }

    /// Sets the time of day, which decides when removed keys are forgotten.
    ///
    /// - Parameter doubt: the seconds by which that time may be behind.
    public mutating func setTime(wallClock: UInt64, doubt: UInt64 = 0) {
        keyManager.wallClock = wallClock
        keyManager.clockDoubt = doubt
        keyManager.changeRetired(node: &node) { $0.dropExpired(wallClock: $1) }
    }

    /// Merges another member's list of removed keys into this node's.
    public mutating func merge(_ retired: [RetiredKey]) {
        keyManager.changeRetired(node: &node) { $0.merge(retired, wallClock: $1) }
    }

    /// Rejects a key for every purpose from now on, seat tokens included. Does nothing if it is the
    /// primary key.
    public mutating func revoke(_ id: UInt32) {
        let doubt = keyManager.clockDoubt
        keyManager.changeRetired(node: &node) { $0.revoke(id, wallClock: $1 + doubt) }
    }

    /// Records which keys a key file contains that can't be written; nil if the file can be
    /// written.
    public mutating func setReadOnlyKeyFile(_ keys: [UInt32]?) {
        keyManager.readOnlyFileKeys = keys
    }

    /// Whether the key file can't be written and lacks the primary key. After the other members
    /// remove the keys that the file contains, this node could not join again after a restart.
    public var isKeyFileStale: Bool { keyManager.isFileStale(primary: node.keyring.primary.id) }

    /// Replaces the keyring by the current content of the key file.
    public mutating func replace(_ keyring: Keyring, now: Instant) {
        begin(now)
        defer { end() }
        keyManager.replaceKeyring(by: keyring, node: &node)
    }

    // MARK: Before and after every input

    /// Sets the current time, and detects that the process was suspended for a while.
    mutating func begin(_ time: Instant) {
        guard time > node.now else { return }
        // Several inputs may come before the timers run, and must not count one pause again.
        let late = max(nextDeadline, node.now).duration(to: time)
        node.now = time
        guard nextDeadline != .never, late > node.timing.lateness else { return }
        node.counters.lateWakeups += 1
        detector.discount(lateness: late, node: &node)
        relays.cancelAll()
    }

    /// Computes `nextDeadline`.
    mutating func end() {
        var next = min(node.news.nextRound, node.join.nextAttempt)
        next = min(next, relays.deadline, keyManager.deadline)
        if let leaving {
            nextDeadline = min(next, leaving.deadline)
        } else {
            nextDeadline = min(next, tableSync.deadline, detector.deadline(node: &node))
        }
    }
}

/// The settings that `SWIM` gets at its start.
public struct SWIMConfiguration: Sendable {
    /// Unique in the cluster, at most `GossipLimits.nameBytesMax` bytes.
    public var name: String
    /// The cluster's name. Packets of other clusters are rejected even if they use the same key.
    public var cluster: String
    /// The address at which other nodes reach this one.
    public var address: Address
    /// This instance of the node: the wall-clock time of its start in microseconds.
    public var instance: UInt64
    public var metadata: Metadata
    public var keyring: Keyring
    public var timing = Timing()

    public init(
        name: String, cluster: String, address: Address, instance: UInt64,
        metadata: Metadata = Metadata(), keyring: Keyring
    ) {
        precondition(name.utf8.count <= GossipLimits.nameBytesMax, "a name has at most 63 bytes")
        self.name = name
        self.cluster = cluster
        self.address = address
        self.instance = instance
        self.metadata = metadata
        self.keyring = keyring
    }
}

/// What the simulator and the fuzzer check after each step. These methods change nothing. They are
/// `mutating` so that the compiler does not copy the machine.
extension SWIM {
    package mutating func hasToSend() -> Bool { !node.outgoing.packets.isEmpty }

    package mutating func hasOverflowed() -> Bool {
        node.counters.outboxOverflows + node.counters.eventOverflows > 0
    }

    /// The name of a store that exceeds its limit, or nil if none does.
    package mutating func overfullStore() -> String? {
        if node.table.entries.count > GossipLimits.membersMax { return "members" }
        if node.peers.count > GossipLimits.membersMax { return "peers" }
        if node.outgoing.packets.count > GossipLimits.outboxMax { return "outbox" }
        if node.events.count > GossipLimits.eventsMax { return "events" }
        if node.outgoing.pings.count > GossipLimits.outstandingMax { return "outstanding" }
        if detector.probes.count > GossipLimits.probesMax { return "probes" }
        if relays.count > GossipLimits.relaysMax { return "relays" }
        if node.outgoing.requests.count > GossipLimits.requestsMax { return "requests" }
        if node.news.items.count > GossipLimits.newsMax { return "news" }
        if node.announcements.count > GossipLimits.announcementsQueuedMax { return "announcements" }
        return nil
    }
}
