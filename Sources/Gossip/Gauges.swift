/// The number of entries in each bounded store of `SWIM`, for metrics and checks.
public struct Gauges: Equatable, Sendable {
    public var members: Int
    public var peers: Int
    public var outbox: Int
    public var events: Int
    public var outstanding: Int
    public var probes: Int
    public var relays: Int
    public var requests: Int
    public var news: Int
    public var announcements: Int

    /// The name of a store that exceeds its limit, or nil if none does.
    public var exceeded: String? {
        if members > GossipLimits.membersMax { return "members" }
        if peers > GossipLimits.membersMax { return "peers" }
        if outbox > GossipLimits.outboxMax { return "outbox" }
        if events > GossipLimits.eventsMax { return "events" }
        if outstanding > GossipLimits.outstandingMax { return "outstanding" }
        if probes > GossipLimits.probesMax { return "probes" }
        if relays > GossipLimits.relaysMax { return "relays" }
        if requests > GossipLimits.requestsMax { return "requests" }
        if news > GossipLimits.newsMax { return "news" }
        if announcements > GossipLimits.announcementsQueuedMax { return "announcements" }
        return nil
    }
}

extension SWIM {
    // These methods change nothing. They are `mutating` so that the compiler does not copy the
    // machine.

    public mutating func hasToSend() -> Bool { !node.outgoing.packets.isEmpty }

    /// Describes a store that exceeds its limit or a queue that has overflowed; nil if there is
    /// none.
    public mutating func excess() -> String? {
        if let store = gauges.exceeded { return "\(store) is too full" }
        return node.counters.outboxOverflows + node.counters.eventOverflows > 0
            ? "a queue has overflowed" : nil
    }

    public var gauges: Gauges {
        mutating get {
            Gauges(
                members: node.table.entries.count, peers: node.peers.count,
                outbox: node.outgoing.packets.count,
                events: node.events.count, outstanding: node.outgoing.pings.count,
                probes: detector.probes.count,
                relays: relays.count, requests: node.outgoing.requests.count,
                news: node.news.items.count,
                announcements: node.announcements.count)
        }
    }
}
