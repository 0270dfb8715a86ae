/// The values that were in force on a node under a release that had no agreed configuration.
///
/// They stay in force until the cluster has their part. A value that then differs from the cluster's stays until an
/// operator has chosen.
struct LegacyValues: Equatable, Codable, Sendable {
    /// The parts that the cluster does not have yet.
    private(set) var parts: [Part] = []
    private(set) var values = ClusterValues()

    /// The values that differ from the cluster's.
    var kept: ClusterValues { values.filter { !parts.contains($0.key.part) } }

    /// - Parameters:
    ///   - own: what the node's files have for the part.
    ///   - followed: what the node has had from other nodes. It takes precedence.
    mutating func add(_ part: Part, own: ClusterValues, followed: ClusterValues) {
        var merged = part.isIndivisible && !followed.isEmpty ? followed : own
        for entry in followed.entries where merged[entry.key] != entry.value {
            merged[entry.key] = entry.value
        }
        values[part] = merged
        if !parts.contains(part) { parts.append(part) }
    }

    /// Drops what the cluster's version has replaced.
    mutating func update(for version: ConfigurationVersion, role: NodeRole) {
        parts.removeAll(where: version.parts.contains)
        values = values.filter { entry in
            let part = entry.key.part
            let isDisputed =
                role.brings(part) && !part.isOffered && !entry.isShipped
                && version.values[entry.key] != entry.value
            return parts.contains(part) || isDisputed && version.editedIn[entry.key] == nil
        }
    }

    mutating func dropKept() { values = values.filter { parts.contains($0.key.part) } }
}
