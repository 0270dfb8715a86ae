internal import Core

/// The fields of a status that version 0.1.0 does not know.
///
/// They follow at the end of the message that contains the status, as one byte string per status.
/// An older node skips them. Add a new field at the end of the byte string, and read it only if
/// bytes are left.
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
            writer.run { figures?.encode(to: &$0) }
            writer.run { cluster?.encode(to: &$0) }
        }
    }

    /// Reads the additional fields. An older node does not send them, and the message ends here.
    @_lifetime(reader: copy reader)
    mutating func readSupplement(from reader: inout WireReader) throws(WireError) {
        guard reader.remaining > 0 else { return }
        let bytes = try reader.bytes(max: Self.supplementBytesMax)
        var fields = WireReader(bytes.span.bytes)
        guard try fields.count(max: Self.alarmsMax) == alarms.count else { throw .badValue }
        for index in alarms.indices {
            let age = try fields.count(max: Self.ageSecondsMax + 1)
            alarms[index].ageSeconds = age == 0 ? nil : age - 1
        }
        if fields.remaining > 0, try fields.count(max: 1) == 1 {
            let policy = try PolicyDigest(from: &fields)
            guard scaler != nil else { throw .badValue }
            scaler?.policy = policy
        }
        guard fields.remaining > 0 else { return }
        let ofNode = try fields.bytes(max: Self.supplementBytesMax)
        var nodeFields = WireReader(ofNode.span.bytes)
        if !ofNode.isEmpty { figures = try NodeFigures(from: &nodeFields) }
        let ofCluster = try fields.bytes(max: Self.supplementBytesMax)
        var clusterFields = WireReader(ofCluster.span.bytes)
        if !ofCluster.isEmpty { cluster = try ClusterFigures(from: &clusterFields) }
    }
}
