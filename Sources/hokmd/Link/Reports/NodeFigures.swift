internal import Core

/// The measurements of one node for the dashboard and the history.
public struct NodeFigures: Equatable, Sendable {
    /// Bytes per second, as the mean of the last ten seconds.
    public struct Traffic: Equatable, Sendable {
        public var read: Int
        public var written: Int

        public init(read: Int, written: Int) {
            self.read = read
            self.written = written
        }
    }

    /// The instance number of the node's process.
    public var instance: UInt64
    public var uptimeSeconds: Int
    /// Counts since the node's start. `ActivityMeter` converts them into increments.
    public var totals: ActivityCounts
    /// The 99th percentile of the last ten seconds; nil if there was no commit.
    public var commitP99Seconds: Double?
    /// The longest pause or failover of a room that ended in the last ten seconds.
    public var longestPauseSeconds = 0.0
    public var spectators = 0
    /// Players whose room is paused.
    public var pausedPlayers = 0
    /// The limit of the player port; 0 on a node without one.
    public var connectionsMax = 0
    /// Nil if it was not measured.
    public var network: Traffic?
    public var disk: Traffic?

    public init(instance: UInt64, uptimeSeconds: Int, totals: ActivityCounts = ActivityCounts()) {
        self.instance = instance
        self.uptimeSeconds = uptimeSeconds
        self.totals = totals
    }

    func encode(to writer: inout WireWriter) {
        writer.fixed(instance)
        writer.figure(uptimeSeconds)
        totals.encode(to: &writer)
        writer.amount(commitP99Seconds)
        writer.amount(longestPauseSeconds)
        writer.figure(spectators)
        writer.figure(pausedPlayers)
        writer.figure(connectionsMax)
        for traffic in [network, disk] {
            writer.byte(traffic == nil ? 0 : 1)
            guard let traffic else { continue }
            writer.figure(traffic.read)
            writer.figure(traffic.written)
        }
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        instance = try reader.fixed()
        uptimeSeconds = try reader.figure()
        totals = try ActivityCounts(from: &reader)
        commitP99Seconds = try reader.amount()
        longestPauseSeconds = try reader.amount() ?? 0
        spectators = try reader.figure()
        pausedPlayers = try reader.figure()
        connectionsMax = try reader.figure()
        if try reader.count(max: 1) == 1 {
            network = Traffic(read: try reader.figure(), written: try reader.figure())
        }
        if try reader.count(max: 1) == 1 {
            disk = Traffic(read: try reader.figure(), written: try reader.figure())
        }
    }
}
