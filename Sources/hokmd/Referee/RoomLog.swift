/// The public events of a match, by version. Only hashes are stored, so that a long match needs
/// little memory.
struct RoomLog {
    struct Entry {
        let version: Int
        let digest: UInt64
    }

    private(set) var entries: [Entry] = []
    /// The latest version whose events are known.
    private(set) var version: Int
    /// The version where the log starts. Earlier events are unknown and cannot be compared.
    private(set) var floor: Int

    /// Starts at the version of the state that a viewer got.
    init(from version: Int) {
        self.version = version
        floor = version
    }

    mutating func append(version: Int, digest: UInt64) {
        entries.append(Entry(version: version, digest: digest))
        self.version = version
    }

    /// Continues from a later version, when no viewer got the events in between.
    mutating func restart(from version: Int) {
        entries.removeAll()
        self.version = version
        floor = version
    }

    /// The index of the first entry after this version.
    func index(after version: Int) -> Int {
        var (low, high) = (0, entries.count)
        while low < high {
            let middle = (low + high) / 2
            if entries[middle].version <= version { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
