public import Core

/// The load reports of many servers in one frame.
public struct LoadDigest: Equatable, Sendable {
    public var loads: [NodeID: NodeReport.Load]

    public init(_ loads: [NodeID: NodeReport.Load]) { self.loads = loads }

    /// Leaves out the reports that do not fit into a frame.
    public func encode() -> [UInt8] {
        var writer = WireWriter()
        for (node, load) in loads.sorted(by: { $0.key < $1.key }) {
            let bytes = load.encode()
            guard writer.bytes.count + bytes.count < SessionLimits.messageBytesMax else { continue }
            writer.fixed(node.rawValue)
            writer.bytes(bytes)
        }
        return writer.bytes
    }

    public init(decoding bytes: RawSpan) throws(WireError) {
        var reader = WireReader(bytes)
        loads = [:]
        while reader.remaining > 0 {
            let node = NodeID(rawValue: try reader.fixed())
            let load = try reader.bytes(max: SessionLimits.messageBytesMax)
            loads[node] = try NodeReport.Load(decoding: load.span.bytes)
        }
    }
}
