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
        /// Nil if the node, or the server that forwarded its status, runs version 0.1.0.
        public var figures: NodeFigures?
        /// Nil unless the node has the active scaler.
        public var cluster: ClusterFigures?

        static let alarmsMax = 16

        public init(
            connections: Int, cpuPermille: Int? = nil, memoryBytes: Int,
            scaler: ScalerDigest? = nil,
            alarms: [AlarmDigest] = [], figures: NodeFigures? = nil, cluster: ClusterFigures? = nil
        ) {
            self.figures = figures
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
