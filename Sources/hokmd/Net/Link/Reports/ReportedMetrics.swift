public import Core

/// The measurements of one node for the dashboard and the history.
public struct ReportedMetrics: Equatable, Sendable {
    /// Bytes per second, as the mean of the last ten seconds.
    public struct Traffic: Equatable, Sendable {
        public var read: Int
        public var written: Int

        public init(read: Int, written: Int) {
            self.read = read
            self.written = written
        }
    }

    /// The store of a node that keeps the cluster's rooms.
    public struct Store: Equatable, Sendable {
        public var rooms: Int
        /// Stored rooms that no server runs.
        public var orphans: Int
        public var bytes: Int
        /// The 99th percentile of the last ten seconds; nil if there was no write.
        public var writeP99Seconds: Double?

        public init(rooms: Int, orphans: Int, bytes: Int, writeP99Seconds: Double?) {
            self.rooms = rooms
            self.orphans = orphans
            self.bytes = bytes
            self.writeP99Seconds = writeP99Seconds
        }
    }

    /// A node's connection to the site's database.
    public struct Database: Equatable, Sendable {
        /// The host, the port and the database's name.
        public var address: String
        public var isUsable = false
        public var hasTLS = false

        /// A host name, a port and a name fit.
        public static let addressBytesMax = 400

        public init(address: String) { self.address = address }
    }

    /// Why the store's primary can't commit, and what the operator should do.
    public struct Advice: Equatable, Sendable {
        public var summary: String
        public var todo: String

        public init(summary: String, todo: String) {
            self.summary = summary
            self.todo = todo
        }
    }

    /// The others are reported when these have been dealt with.
    private static let awaitedServersMax = 64

    private static let settingsMax = 256

    /// The instance number of the node's process.
    public var instance: UInt64
    public var uptimeSeconds: Int
    /// Counts since the node's start. `ActivityMeter` converts them into increments.
    public var totals: Counts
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
    public var store: Store?
    /// The servers that must have ended before this one restores stored rooms.
    public var awaitedServers: [NodeID] = []
    /// Equal for nodes on one kernel, also in different containers; nil if it is unknown.
    public var machine: UInt64?
    /// For how many seconds the node was down before its start; nil if that is unknown.
    public var downSeconds: Int?
    /// Nil without `store-url-file`.
    public var database: Database?
    /// Nil unless the node is a primary that can't commit.
    public var advice: Advice?

    public init(instance: UInt64, uptimeSeconds: Int, totals: Counts = Counts()) {
        self.instance = instance
        self.uptimeSeconds = uptimeSeconds
        self.totals = totals
    }

    func encode(to writer: inout WireWriter) {
        writer.fixed(instance)
        writer.metric(uptimeSeconds)
        totals.encode(to: &writer)
        writer.amount(commitP99Seconds)
        writer.amount(longestPauseSeconds)
        writer.metric(spectators)
        writer.metric(pausedPlayers)
        writer.metric(connectionsMax)
        for traffic in [network, disk] {
            writer.byte(traffic == nil ? 0 : 1)
            guard let traffic else { continue }
            writer.metric(traffic.read)
            writer.metric(traffic.written)
        }
        let hasMore = downSeconds != nil || database != nil || advice != nil
        guard store != nil || !awaitedServers.isEmpty || machine != nil || hasMore else { return }
        let awaited = awaitedServers.prefix(Self.awaitedServersMax)
        writer.count(awaited.count)
        for server in awaited { writer.fixed(server.rawValue) }
        writer.byte(store == nil ? 0 : 1)
        if let store {
            for metric in [store.rooms, store.orphans, store.bytes] { writer.metric(metric) }
            writer.amount(store.writeP99Seconds)
        }
        if machine != nil || hasMore { writer.fixed(machine ?? 0) }
        guard hasMore else { return }
        writer.metric(downSeconds.map { $0 + 1 } ?? 0)
        // The previous release reads an edition of the policy and the digests of options here.
        writer.byte(0)
        writer.count(0)
        writer.byte(database == nil ? 0 : 1)
        if let database {
            writer.bytes(Array(database.address.utf8.prefix(Database.addressBytesMax)))
            writer.bits([database.isUsable, database.hasTLS])
        }
        guard let advice else { return }
        writer.digestText(advice.summary)
        writer.digestText(advice.todo)
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        instance = try reader.fixed()
        uptimeSeconds = try reader.metric()
        totals = try Counts(from: &reader)
        commitP99Seconds = try reader.amount()
        longestPauseSeconds = try reader.amount() ?? 0
        spectators = try reader.metric()
        pausedPlayers = try reader.metric()
        connectionsMax = try reader.metric()
        if try reader.count(max: 1) == 1 {
            network = Traffic(read: try reader.metric(), written: try reader.metric())
        }
        if try reader.count(max: 1) == 1 {
            disk = Traffic(read: try reader.metric(), written: try reader.metric())
        }
        // `encode` leaves out the last fields if they are empty.
        guard reader.remaining > 0 else { return }
        for _ in 0..<(try reader.count(max: Self.awaitedServersMax)) {
            awaitedServers.append(NodeID(rawValue: try reader.fixed()))
        }
        if try reader.count(max: 1) == 1 {
            store = Store(
                rooms: try reader.metric(), orphans: try reader.metric(),
                bytes: try reader.metric(),
                writeP99Seconds: try reader.amount())
        }
        guard reader.remaining > 0 else { return }
        let kernel = try reader.fixed(UInt64.self)
        machine = kernel == 0 ? nil : kernel
        guard reader.remaining > 0 else { return }
        let down = try reader.metric()
        downSeconds = down == 0 ? nil : down - 1
        if try reader.count(max: 1) == 1 {
            _ = try reader.time()
            _ = try reader.fixed(UInt64.self)
        }
        for _ in 0..<(try reader.count(max: Self.settingsMax)) { _ = try reader.varint() }
        if reader.remaining > 0, try reader.count(max: 1) == 1 {
            let address = try reader.bytes(max: Database.addressBytesMax)
            let flags = try reader.bits(count: 2)
            database = Database(address: String(decoding: address, as: UTF8.self))
            database?.isUsable = flags[0]
            database?.hasTLS = flags[1]
        }
        guard reader.remaining > 0 else { return }
        advice = Advice(summary: try reader.digestText(), todo: try reader.digestText())
    }
}
