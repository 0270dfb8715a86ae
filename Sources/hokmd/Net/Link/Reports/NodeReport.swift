public import Core
internal import Gossip

/// What a node reports about itself, about once a second.
///
/// The report has three parts, because they have different receivers. The metric `values` go to the
/// scalers. The `Status` is for operators, so servers forward it to all nodes. A server's `Load`
/// goes to all linked nodes in a frame of its own, since they need it to place rooms.
public struct NodeReport: Equatable, Sendable {
    /// The node's name.
    public var node: String
    /// The instance number of the node's process.
    public var instance: UInt64
    /// The measured values, by the number that the policy gives each metric. Counters are totals
    /// since the node's start.
    public var values: [UInt8: Double]
    /// The node's status for operators.
    public var status: Status

    /// The number of values: more than there will be metrics.
    static let valuesMax = 64

    public init(node: String, instance: UInt64, values: [UInt8: Double], status: Status) {
        self.node = node
        self.instance = instance
        self.values = values
        self.status = status
    }

    public var id: NodeID { NodeID(name: node) }

    public func encode() -> [UInt8] {
        var writer = WireWriter(reserving: 192)
        writer.text(node)
        writer.fixed(instance)
        let sorted = values.sorted { $0.key < $1.key }.prefix(Self.valuesMax)
        writer.count(sorted.count)
        for (number, value) in sorted {
            writer.byte(number)
            writer.fixed(value.bitPattern)
        }
        status.encode(to: &writer)
        status.encodeSupplement(to: &writer)
        return writer.bytes
    }

    /// Reads what `encode` wrote. Fields that a newer node added at the end are skipped.
    public init(decoding bytes: RawSpan) throws(WireError) {
        var reader = WireReader(bytes)
        let node = try reader.text(maxBytes: GossipLimits.nameBytesMax)
        guard !node.isEmpty else { throw .badValue }
        let instance: UInt64 = try reader.fixed()
        var values: [UInt8: Double] = [:]
        for _ in 0..<(try reader.count(max: Self.valuesMax)) {
            let number = try reader.byte()
            let value = Double(bitPattern: try reader.fixed())
            // A node never sends a metric twice, and a measurement is always a finite number.
            guard values[number] == nil, value.isFinite else { throw .badValue }
            values[number] = value
        }
        var status = try Status(from: &reader)
        try status.readSupplement(from: &reader)
        self.init(node: node, instance: instance, values: values, status: status)
    }
}
