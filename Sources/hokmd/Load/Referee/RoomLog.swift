internal import JSON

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
    let floor: Int

    /// Starts at the version of the state that a viewer got.
    init(from version: Int) {
        self.version = version
        floor = version
    }

    mutating func append(_ frame: PublicFrame) {
        entries.append(Entry(version: frame.version, digest: frame.digest))
        version = frame.version
    }

    /// The index of the first entry after this version.
    func index(after version: Int) -> Int {
        var low = 0
        var high = entries.count
        while low < high {
            let middle = (low + high) / 2
            if entries[middle].version <= version { low = middle + 1 } else { high = middle }
        }
        return low
    }
}

/// The events of one frame that all viewers get. Private events are left out.
struct PublicFrame {
    let version: Int
    let events: [JSONValue]
    let digest: UInt64

    init(version: Int, events: [JSONValue]) {
        self.version = version
        self.events = events.filter { !$0.isPrivateEvent }
        var digest = TreeDigest()
        for event in self.events { digest.add(event) }
        self.digest = digest.value
    }
}
