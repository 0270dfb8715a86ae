internal import Core

// The smaller types of the state of `SWIM`, and what happens before and after each input.
extension SWIM {
    /// A sender that has proven its current instance.
    struct Peer: Sendable {
        var instance: UInt64
        var window: ReplayWindow
        var lastHeard: Instant
        /// The address from which the peer answered a packet that was sent only there.
        var proven: Address?
        /// When this node last sent its keys to the peer.
        var keysSent: Instant?
    }

    /// The next time of each regular action.
    struct Schedule: Sendable {
        var period: Instant
        var gossip = Instant.never
        var lastGossip = Instant.origin
        var contact = Instant.never
        var seeds: Instant
        var pushPull: Instant
        var lastSync = Instant.origin
        /// Until this time, more members are probed in each period, because several have failed at
        /// once.
        var outageEnd = Instant.origin
        /// How often the seeds were contacted before this node joined.
        var seedsTries = 0
    }

    /// A synchronisation with a member whose table hash differs from this node's. This node sends
    /// it a digest.
    struct Sync: Sendable {
        let target: NodeID
        let hash: UInt64
        var triesLeft: Int
        var next: Instant
    }

    /// The evidence that this node is cut off from the others.
    struct Isolation: Sendable {
        var lastAck: Instant
        /// The number of probes that failed without any answer since the last ack.
        var silentProbes = 0
        var sendErrors = 0
        var firstSendError = Instant.origin
    }

    /// The state of a node that has learned that other members consider it failed.
    ///
    /// It raises its incarnation only after two members have answered it, so that a node that can't
    /// receive packets does not alternate between alive and failed. If only one member answers,
    /// three answers over a second are enough.
    struct Revival: Sendable {
        let started: Instant
        var first: NodeID?
        var answers = 0
    }

    /// The state of a node that is leaving.
    public struct Leave: Sendable {
        let token: UInt64
        let deadline: Instant
        var next: Instant
        var missing: [NodeID]
        var isDone = false
    }

    /// Limits the number of challenges per second.
    struct ChallengeBudget: Sendable {
        private var second: Int64 = -1
        private var used = 0

        mutating func take(now: Instant) -> Bool {
            let second = now.nanoseconds / 1_000_000_000
            if second != self.second {
                self.second = second
                used = 0
            }
            used += 1
            return used <= GossipLimits.challengesPerSecondMax
        }
    }

    // MARK: Before and after every input

    /// Sets the current time, and detects that the process was suspended for a while.
    mutating func begin(_ time: Instant) {
        guard time > now else { return }
        now = time
        let late = scheduled.duration(to: now)
        if scheduled != .never, late > timing.lateness { wokeLate(by: late) }
    }

    mutating func end() {
        reschedule()
    }

    /// Corrects the state after a late wake-up. This node could not receive packets in the
    /// meantime, so their absence proves nothing. Current probes are cancelled, and suspicions are
    /// extended by that time.
    private mutating func wokeLate(by late: Duration) {
        counters.lateWakeups += 1
        awareness.worsen(by: late > .seconds(1) ? 3 : 1)
        probes.removeAll(keepingCapacity: true)
        relays.removeAll(keepingCapacity: true)
        for id in table.suspects {
            guard let position = table.position(of: id) else { continue }
            table.note(position) { $0.suspicion?.extend(by: late) }
        }
        isolation.lastAck = isolation.lastAck.advanced(by: late)
        isolation.silentProbes = 0
        schedule.period = now.advanced(by: generator.duration(in: .zero...timing.period))
    }

    mutating func emit(_ event: GossipEvent) {
        if !events.append(event) { counters.eventOverflows += 1 }
    }

    /// Adds news to the queue. An isolated node does not spread its suspicions, since they are most
    /// likely wrong.
    mutating func tell(_ subject: Dissemination.Subject) {
        if isIsolated, case .suspicion = subject { return }
        news.add(subject)
        let soon = Swift.max(now, schedule.lastGossip.advanced(by: .milliseconds(20)))
        schedule.gossip = min(schedule.gossip, soon)
    }

    mutating func reschedule() {
        var next = min(schedule.gossip, schedule.seeds)
        if leaving == nil {
            next = min(next, schedule.period, schedule.pushPull)
            if table.failedCount > 0 { next = min(next, schedule.contact) }
            if let sync { next = min(next, sync.next) }
            for probe in probes { next = min(next, probe.next) }
            for id in table.suspects {
                guard let position = table.position(of: id) else { continue }
                next = min(next, table.entries[position].suspicion?.deadline ?? .never)
            }
            if isIsolatedSoon {
                next = min(next, isolation.lastAck.advanced(by: timing.isolation))
            }
        }
        for relay in relays { next = min(next, relay.next) }
        if let leaving, !leaving.isDone { next = min(next, leaving.next) }
        if let keyOperation { next = min(next, keyOperation.next) }
        scheduled = next
    }
}
