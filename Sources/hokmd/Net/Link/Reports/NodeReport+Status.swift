internal import Core

extension NodeReport {
    /// A short status of a node that every other node stores, so that operators can ask any node about
    /// the whole cluster. Servers forward it with their load reports, once a second.
    public struct Status: Equatable, Sendable {
        /// The number of connections to the player port.
        public var connections: Int
        /// The CPU use in thousandths of what the node may use, like the metric `cpu` of a policy.
        /// `nil` before the first measurement.
        public var cpuPermille: Int?
        public var memoryBytes: Int
        /// The status of the active scaler; `nil` on all other nodes.
        public var scaler: ScalerDigest?
        /// The current problems of the node.
        public var alarms: [AlarmDigest]
        /// Nil before the first measurement.
        public var metrics: ReportedMetrics?
        /// Nil unless the node has the active scaler.
        public var cluster: ScalerMetrics?

        static let alarmsMax = 16

        public init(
            connections: Int, cpuPermille: Int? = nil, memoryBytes: Int,
            scaler: ScalerDigest? = nil,
            alarms: [AlarmDigest] = [], metrics: ReportedMetrics? = nil,
            cluster: ScalerMetrics? = nil
        ) {
            self.metrics = metrics
            self.cluster = cluster
            self.connections = connections
            self.cpuPermille = cpuPermille
            self.memoryBytes = memoryBytes
            self.scaler = scaler
            self.alarms = Array(alarms.prefix(Self.alarmsMax))
        }

        func encode(to writer: inout WireWriter) {
            writer.count(connections)
            writer.count(cpuPermille.map { $0 + 1 } ?? 0)
            writer.count(memoryBytes)
            writer.byte(scaler == nil ? 0 : 1)
            scaler?.encode(to: &writer)
            writer.count(alarms.count)
            for alarm in alarms { alarm.encode(to: &writer) }
        }

        @_lifetime(reader: copy reader)
        init(from reader: inout WireReader) throws(WireError) {
            connections = try reader.count(max: 1 << 31)
            let cpu = try reader.count(max: 1_001)
            cpuPermille = cpu == 0 ? nil : cpu - 1
            memoryBytes = try reader.count(max: 1 << 50)
            scaler = try reader.count(max: 1) == 0 ? nil : ScalerDigest(from: &reader)
            alarms = []
            for _ in 0..<(try reader.count(max: Self.alarmsMax)) {
                alarms.append(try AlarmDigest(from: &reader))
            }
        }
    }
}

/// The second part of an encoded status, which can get more fields.
///
/// It follows at the end of the message that contains the status, as one byte string per status.
/// Add a new field at the end of the byte string, and read it only if bytes are left.
extension NodeReport.Status {
    /// The size of the fields of one status in bytes. It is larger than needed today, so that
    /// fields can be added.
    private static let supplementBytesMax = 16 << 10
    /// About 34 years, longer than any process runs.
    private static let ageSecondsMax = 1 << 30

    func encodeSupplement(to writer: inout WireWriter) {
        writer.run { writer in
            writer.count(alarms.count)
            for alarm in alarms {
                writer.count(alarm.ageSeconds.map { min(max($0, 0), Self.ageSecondsMax) + 1 } ?? 0)
            }
            writer.byte(scaler?.policy == nil ? 0 : 1)
            scaler?.policy?.encode(to: &writer)
            // Each has its own length, so that it can get more fields. An absent one is empty.
            writer.run { metrics?.encode(to: &$0) }
            writer.run { cluster?.encode(to: &$0) }
            if let node = scaler?.policy?.node { writer.digestText(node) }
        }
    }

    @_lifetime(reader: copy reader)
    mutating func readSupplement(from reader: inout WireReader) throws(WireError) {
        let bytes = try reader.bytes(max: Self.supplementBytesMax)
        var fields = WireReader(bytes.span.bytes)
        guard try fields.count(max: Self.alarmsMax) == alarms.count else { throw .badValue }
        for index in alarms.indices {
            let age = try fields.count(max: Self.ageSecondsMax + 1)
            alarms[index].ageSeconds = age == 0 ? nil : age - 1
        }
        if try fields.count(max: 1) == 1 {
            let policy = try PolicyDigest(from: &fields)
            guard scaler != nil else { throw .badValue }
            scaler?.policy = policy
        }
        let ofNode = try fields.bytes(max: Self.supplementBytesMax)
        var nodeFields = WireReader(ofNode.span.bytes)
        if !ofNode.isEmpty { metrics = try ReportedMetrics(from: &nodeFields) }
        let ofCluster = try fields.bytes(max: Self.supplementBytesMax)
        var clusterFields = WireReader(ofCluster.span.bytes)
        if !ofCluster.isEmpty { cluster = try ScalerMetrics(from: &clusterFields) }
        guard fields.remaining > 0 else { return }
        let node = try fields.digestText()
        scaler?.policy?.node = node.isEmpty ? nil : node
    }
}

/// A problem on a node that an operator should look at.
public struct AlarmDigest: Equatable, Sendable {
    /// An identifier in lower case, such as `audit_not_writable`.
    public var name: String
    public var isCritical: Bool
    public var text: String
    /// How long the problem has existed; nil if that is unknown.
    public var ageSeconds: Int?

    public init(name: String, isCritical: Bool, text: String, ageSeconds: Int? = nil) {
        self.name = name
        self.isCritical = isCritical
        self.text = text
        self.ageSeconds = ageSeconds
    }

    func encode(to writer: inout WireWriter) {
        writer.digestText(name)
        writer.byte(isCritical ? 1 : 0)
        writer.digestText(text)
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        name = try reader.digestText()
        isCritical = try reader.count(max: 1) == 1
        text = try reader.digestText()
    }
}
