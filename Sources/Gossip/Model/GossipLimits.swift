/// The limits of gossip and views, each with its unit and its reason.
public enum GossipLimits {
    /// Bytes of a member's name: fits a DNS label and the name of a Kubernetes pod.
    public static let nameBytesMax = 63
    /// Bytes of encoded metadata: keeps a member's whole entry under 400 bytes.
    public static let metadataBytesMax = 256
    /// Bytes of a zone's name.
    public static let zoneBytesMax = 32
    /// Bytes of a machine's name: with all other fields at their limits, the metadata still fits.
    public static let machineBytesMax = 32
    /// Bytes of a version string.
    public static let versionBytesMax = 32
    /// The greatest weight of a server. It allows more rooms than one machine can hold, and is
    /// small enough to compare weights in 64 bits.
    public static let weightMax: UInt32 = 1 << 20
    /// The most steps of a `WeightRamp`. They take about 20 s.
    public static let rampStepsMax: UInt8 = 32
    /// Bytes of a sealed datagram: fits an IPv6 path with an MTU of 1,280 bytes without fragments.
    public static let packetBytesMax = 1_200
    /// Bytes of a sealed stream frame: fits a table of `membersMax` members with 400 bytes each.
    public static let frameBytesMax = 512 * 1_024
    /// Bytes of an announcement.
    public static let announcementBytesMax = 512
    /// Bytes of a broadcast: an announcement and a byte for its kind.
    public static let broadcastBytesMax = announcementBytesMax + 1
    /// Bytes of a direct message. A message above `datagramMessageBytesMax` is sent by stream.
    public static let messageBytesMax = 256 * 1_024
    /// Bytes of a direct message that fits into a datagram together with its framing.
    public static let datagramMessageBytesMax = 1_000
    /// Members in the table, including failed members and members that left. If the table is full,
    /// the oldest of these are removed.
    public static let membersMax = 1_024
    /// Packets that wait for the shell. The shell takes all of them after each input, so the queue
    /// stays far below this.
    public static let outboxMax = 2_048
    /// Events that wait for the owner.
    public static let eventsMax = 4_096
    /// The most pings that may still be acknowledged. It is enough for two seconds on a node that helps 50 others.
    public static let outstandingMax = 256
    /// Probes that this node runs for other members at one time.
    public static let relaysMax = 64
    /// Probes that were started by a hint and run beside the regular one.
    public static let hintedProbesMax = 8
    /// Items of news that wait to be sent: for each member its record or the counted suspicions,
    /// and the announcements.
    public static let newsMax = membersMax * 3 + announcementsQueuedMax
    /// Items of news that fit into a packet: records have about 100 bytes.
    public static let newsPerPacket = 10
    /// Stream requests of this node that are in progress.
    public static let requestsMax = 32
    /// Probes among these requests. The rest is reserved, so that tables and messages get through
    /// even if many members don't answer.
    public static let probeRequestsMax = 16
    /// Tables that a joining node requests from different members at one time.
    public static let tablesJoiningMax = 3
    /// Announcements in the queue, and announcements that are remembered so that none is passed on
    /// twice.
    public static let announcementsQueuedMax = 64
    public static let announcementsRememberedMax = 512
    /// Challenges per second to unknown senders: enough for 200 nodes that join at once, and too
    /// few for a flood.
    public static let challengesPerSecondMax = 400
    /// Cookies that this node keeps for its own use: twice the number of seeds that operators
    /// usually configure.
    public static let cookiesMax = 8
    /// Entries of a digest reply in one datagram, at 17–21 bytes each.
    public static let entriesPerPacketMax = 48
    /// Differing members up to which two tables are synchronised by datagram. Above this, whole
    /// tables are exchanged by stream.
    public static let deltaMembersMax = 96
    /// Servers in a view: the size that a cluster is designed for. The encoded view then has 12 KB.
    public static let serversMax = 500
    /// Voters in a view: five, and one more while one of them is being replaced.
    public static let votersMax = 6
    /// View numbers and ballot rounds stay below this, so that they can always be increased.
    public static let countedMax = UInt64(Int64.max)
    /// The lowest lineage. Smaller values in the same field are numbers of founders
    /// (`ViewMessage.lineage`).
    public static let lineageMin: UInt64 = 1 << 32
    /// Answers that wait for a disk write.
    public static let unwrittenMax = 64
    /// Stream requests of other nodes at one time, in total and from one address. The total allows
    /// 200 nodes to join at once, and uses no more file descriptors than a node can spare. The
    /// second limit prevents a single machine from using them all.
    public static let streamsMax = 256
    public static let streamsPerHostMax = 128
    /// The longest time from another node's connect to this node's answer.
    public static let answerTimeMax = Duration.seconds(5)
    /// Long messages that wait until fewer requests are in progress.
    public static let waitingMessagesMax = 512
    /// Seeds that one node may have.
    public static let seedsMax = 64
}
