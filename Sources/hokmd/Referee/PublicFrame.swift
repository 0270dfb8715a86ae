import JSON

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
