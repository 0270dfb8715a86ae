/// Decides what a node brings to the cluster, and whether its files let it take part.
///
/// A node brings only what the cluster does not have yet. If a new node has other values of its own, it changes
/// nothing and waits.
struct Introduction {
    /// The cluster's values with those that the node brings.
    private(set) var values: ClusterValues
    /// The parts for which the node is the first of their kind.
    private(set) var claims: [Part] = []
    /// The settings in which a new node differs from the cluster.
    private(set) var disputed: [SettingKey] = []

    /// - Parameter mayClaim: gets a part, and whether the node has values of its own for it.
    init(
        _ version: ConfigurationVersion, files: LocalFiles, memory: NodeMemory, role: NodeRole,
        mayClaim: (Part, _ hasOwnValues: Bool) -> Bool
    ) {
        values = version.values
        var postponed: [Part] = []
        for part in Part.all where !version.parts.contains(part) {
            guard let source = Self.source(of: part, files: files, memory: memory, role: role)
            else { continue }
            let isFirst = version.values[part].isEmpty
            if role.brings(part) {
                guard mayClaim(part, !source.own.isEmpty) else {
                    postponed.append(part)
                    continue
                }
                claims.append(part)
            } else {
                // A scaler's options for the servers that it launches are such a case.
                guard isFirst, !source.own.isEmpty else { continue }
            }
            guard isFirst || !part.isIndivisible else { continue }
            let lacking = source.keys.filter { values[$0] == nil && version.editedIn[$0] == nil }
            values.take(lacking, from: source)
        }
        let new = Part.all.filter {
            files.states($0) && !$0.isOffered && !memory.baseline.parts.contains($0)
                && !postponed.contains($0)
        }
        disputed =
            files.values.own
            .filter { new.contains($0.key.part) && values[$0.key] != $0.value }.keys
        guard !disputed.isEmpty else { return }
        values = version.values
        claims = []
    }

    /// The values that the node could bring for a part; nil if it has nothing to tell about it.
    private static func source(
        of part: Part, files: LocalFiles, memory: NodeMemory, role: NodeRole
    ) -> ClusterValues? {
        if memory.legacy.parts.contains(part) { return memory.legacy.values[part] }
        guard role.brings(part) || !part.isOffered else { return nil }
        if memory.baseline.parts.contains(part) {
            return role.brings(part) ? memory.baseline.values[part] : nil
        }
        return files.states(part) ? files.values[part] : nil
    }
}
