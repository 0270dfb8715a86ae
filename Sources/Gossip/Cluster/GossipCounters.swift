/// Counts what happened to packets, for metrics. Every dropped packet is counted in one of these.
public struct GossipCounters: Equatable, Sendable {
    public var packetsSent: UInt64 = 0
    public var bytesSent: UInt64 = 0
    public var packetsReceived: UInt64 = 0
    public var bytesReceived: UInt64 = 0
    /// Packets that are too short or too long, or have another magic number.
    public var packetsMalformed: UInt64 = 0
    /// Packets of a version that this node can't read.
    public var packetsOtherVersion: UInt64 = 0
    /// Packets that are corrupt, or sealed with an unknown key or for another cluster.
    public var packetsForeign: UInt64 = 0
    /// Packets that were received before.
    public var packetsReplayed: UInt64 = 0
    /// Packets from an earlier instance of a member.
    public var packetsFormerInstance: UInt64 = 0
    /// Authentic packets whose content can't be decoded.
    public var packetsUndecodable: UInt64 = 0
    /// Packets from senders that have not proven their current instance yet.
    public var packetsUnproven: UInt64 = 0
    public var challengesSent: UInt64 = 0
    public var challengesRefused: UInt64 = 0
    public var sendErrors: UInt64 = 0
    public var probes: UInt64 = 0
    public var probesFailed: UInt64 = 0
    public var suspicions: UInt64 = 0
    public var refutations: UInt64 = 0
    public var failures: UInt64 = 0
    public var syncs: UInt64 = 0
    public var exchanges: UInt64 = 0
    public var lateWakeups: UInt64 = 0
    public var outboxOverflows: UInt64 = 0
    public var eventOverflows: UInt64 = 0

    public init() {}
}
