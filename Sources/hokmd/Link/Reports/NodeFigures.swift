public import Core
internal import Gossip

/// A node's load report for the scalers, sent about once a second.
public struct NodeFigures: Equatable, Sendable {
    /// The node's name.
    public var node: String
    /// The instance number of the node's process.
    public var instance: UInt64
    /// The measured values, by the number that the policy gives each metric. Counters are totals
    /// since the node's start.
    public var values: [UInt8: Double]
    /// The node's status for operators.
    public var digest: NodeDigest

    /// The number of values: more than there will be metrics.
    static let valuesMax = 64

    public init(node: String, instance: UInt64, values: [UInt8: Double], digest: NodeDigest) {
        self.node = node
        self.instance = instance
        self.values = values
        self.digest = digest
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
        digest.encode(to: &writer)
        digest.encodeSupplement(to: &writer)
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
        var digest = try NodeDigest(from: &reader)
        try digest.readSupplement(from: &reader)
        self.init(node: node, instance: instance, values: values, digest: digest)
    }
}

/// A message from one scaler to the others. Servers forward it, and only scalers read its content.
public struct ScalerMessage: Equatable, Sendable {
    public var scaler: NodeID
    public var bytes: [UInt8]

    public init(scaler: NodeID, bytes: [UInt8]) {
        self.scaler = scaler
        self.bytes = bytes
    }

    /// The size of the content in bytes. Together with the other fields it must fit into one frame
    /// of a link.
    public static let bytesMax = (1 << 20) - 64

    public func encode() -> [UInt8] {
        var writer = WireWriter(reserving: bytes.count + 16)
        writer.fixed(scaler.rawValue)
        writer.bytes(bytes)
        return writer.bytes
    }

    public init(decoding bytes: RawSpan) throws(WireError) {
        var reader = WireReader(bytes)
        self.init(
            scaler: NodeID(rawValue: try reader.fixed()),
            bytes: try reader.bytes(max: Self.bytesMax))
    }
}

/// The weight that the scaler assigns to a server. A server receives new rooms in proportion to its
/// weight.
public enum ServerWeight {
    public static let max: UInt32 = 1_000

    public static func encode(_ weight: UInt32) -> [UInt8] {
        var writer = WireWriter(reserving: 4)
        writer.varint(UInt64(min(weight, Self.max)))
        return writer.bytes
    }

    public static func decode(_ bytes: RawSpan) throws(WireError) -> UInt32 {
        var reader = WireReader(bytes)
        return UInt32(try reader.count(max: Int(Self.max)))
    }
}
