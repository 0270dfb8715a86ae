/// What a node's files had when the node last compared them with the cluster's configuration.
///
/// Only a difference from the baseline is an edit. So an outdated file changes nothing, as with the annotation
/// `last-applied-configuration` of `kubectl apply`.
struct Baseline: Equatable, Codable, Sendable {
    /// A difference between the files and the baseline that is not in force yet.
    struct Edit: Equatable, Codable, Sendable {
        /// Nil if the setting was removed.
        let value: ClusterValue?
        /// The latest version that the node had when it first saw the edit.
        let seenAt: Int
    }

    /// The parts for which the node is a member. For any other part it is new, and can't edit.
    private(set) var parts: [Part] = []
    private(set) var values = ClusterValues()
    /// The latest version that the node had when it last read its files.
    var number = 0
    private(set) var edits: [SettingKey: Edit] = [:]

    mutating func admit(_ part: Part, with files: LocalFiles) {
        guard files.states(part), !parts.contains(part) else { return }
        parts.append(part)
        values[part] = files.values[part]
    }

    /// Records the edits of the files, and forgets those that were undone.
    mutating func notice(_ files: LocalFiles) {
        for part in parts where files.states(part) {
            let changed = files.values[part].keys(differingFrom: values[part])
                .filter { !files.invalid.contains($0) }
            edits = edits.filter { $0.key.part != part || changed.contains($0.key) }
            for key in changed {
                let value = files.values[key]
                if value == nil, values[key] == .standard {
                    // A line that only repeated the default is gone.
                    settle([key], with: files.values)
                } else if edits[key] == nil || edits[key]?.value != value {
                    edits[key] = Edit(value: value, seenAt: number)
                }
            }
        }
    }

    /// Takes these values of the files into the baseline, because they need no further change of the cluster.
    mutating func settle(_ keys: [SettingKey], with files: ClusterValues) {
        for key in keys {
            values[key] = files[key]
            edits[key] = nil
        }
    }

    /// The baseline as the cluster keeps it for a node without a disk. An edit that is refused stays so after a restart.
    func recorded(in number: Int) -> Baseline {
        var recorded = self
        recorded.number = number
        return recorded
    }

    func hasSameFiles(as other: Baseline) -> Bool {
        Set(parts) == Set(other.parts) && values.keys(differingFrom: other.values).isEmpty
    }
}
