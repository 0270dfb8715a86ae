internal import JSON

/// The public events of a match, by version. Only hashes are stored, so that a long match needs
/// little memory.
struct RoomLog {
    struct Entry {
        let version: Int
        let digest: UInt64
        let commonDigest: UInt64?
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
        entries.append(
            Entry(version: frame.version, digest: frame.digest, commonDigest: frame.commonDigest))
        version = frame.version
    }

    /// Whether the log of the other level has the same moves and chat lines after `start`, as far
    /// as both logs reach.
    func agrees(with other: RoomLog, after start: Int) -> Bool {
        let low = max(start, floor, other.floor)
        let high = min(version, other.version)
        guard low < high else { return true }
        let digests = [self, other].map {
            $0.entries[$0.index(after: low)..<$0.index(after: high)].compactMap(\.commonDigest)
        }
        return digests[0] == digests[1]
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

    /// A digest of the events that are the same at both levels; nil if there are none.
    var commonDigest: UInt64? {
        let common = events.filter { !$0.isSeatingEvent }
        guard !common.isEmpty else { return nil }
        var digest = TreeDigest()
        digest.add(.array(common))
        return digest.value
    }
}
