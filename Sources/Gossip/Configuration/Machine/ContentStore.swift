internal import ClusterModel
internal import Core

/// Holds versions and the content of files by their digests, and fetches missing ones from other members.
///
/// The digest proves a content, so any member may send any piece of it.
struct ContentStore: Sendable {
    private struct Transfer {
        let began: Instant
        var bytes: [UInt8] = []
        /// The member that gets the next request; nil if another one must be chosen.
        var source: NodeID?
        /// The members that lack the content, or have not answered, in this round.
        var tried: Set<NodeID> = []
        var isAwaitingAnswer = false
        var rounds = 0
        var due: Instant
    }

    private(set) var contents: [ContentDigest: [UInt8]]
    private var transfers: [ContentDigest: Transfer] = [:]

    /// A late answer still counts, so the first wait may be shorter than a slow round trip.
    private static let answerWait = Backoff(from: .milliseconds(200), upTo: .seconds(2))
    private static let roundPause = Backoff(from: .milliseconds(50), upTo: .seconds(1))

    init(_ contents: [ContentDigest: [UInt8]]) { self.contents = contents }

    var nextDeadline: Instant { transfers.values.map(\.due).min() ?? .never }

    func hasAll(_ digests: [ContentDigest]) -> Bool { digests.allSatisfy { contents[$0] != nil } }

    /// Since when the node has tried to fetch a content.
    func missingSince(_ digest: ContentDigest) -> Instant? { transfers[digest]?.began }

    mutating func add(_ new: [ContentDigest: [UInt8]]) { contents.merge(new) { old, _ in old } }

    mutating func keep(only digests: Set<ContentDigest>) {
        contents = contents.filter { digests.contains($0.key) }
    }

    func answer(_ digest: ContentDigest, offset: Int) -> ConfigurationMessage {
        guard let bytes = contents[digest], offset <= bytes.count else { return .lacking(digest) }
        let piece = bytes[offset...].prefix(ConfigurationMessage.pieceBytesMax)
        return .piece(digest, offset: offset, total: bytes.count, bytes: Array(piece))
    }

    mutating func receive(
        _ bytes: [UInt8], of digest: ContentDigest, offset: Int, total: Int, from source: NodeID,
        now: Instant
    ) {
        guard var transfer = transfers[digest], transfer.bytes.count == offset else { return }
        transfer.bytes += bytes
        transfer.source = source
        transfer.isAwaitingAnswer = false
        transfer.due = now
        if transfer.bytes.count >= total {
            guard ContentDigest(of: transfer.bytes) != digest else {
                contents[digest] = transfer.bytes
                transfers[digest] = nil
                return
            }
            transfer.bytes = []
            transfer.isAwaitingAnswer = true
        }
        transfers[digest] = transfer
    }

    mutating func receiveLack(of digest: ContentDigest, from source: NodeID, now: Instant) {
        if transfers[digest]?.source == source { transfers[digest]?.due = now }
    }

    /// Sends the requests that are due, and ends the transfers that are no longer wanted.
    ///
    /// - Parameter sources: the members to ask, the most likely holder first.
    mutating func fetch(_ wanted: [ContentDigest], from sources: () -> [NodeID], now: Instant)
        -> [ConfigurationEffect]
    {
        let missing = Set(wanted.filter { contents[$0] == nil })
        transfers = transfers.filter { missing.contains($0.key) }
        return missing.sorted().compactMap { digest in
            var transfer = transfers[digest] ?? Transfer(began: now, due: now)
            defer { transfers[digest] = transfer }
            guard transfer.due <= now else { return nil }
            if transfer.isAwaitingAnswer, let failed = transfer.source.take() {
                transfer.tried.insert(failed)
            }
            let tried = transfer.tried
            transfer.source = transfer.source ?? sources().first { !tried.contains($0) }
            transfer.isAwaitingAnswer = transfer.source != nil
            guard let source = transfer.source else {
                transfer.due = now + Self.roundPause.wait(after: transfer.rounds)
                transfer.rounds += 1
                transfer.tried = []
                return nil
            }
            transfer.due = now + Self.answerWait.wait(after: transfer.rounds)
            return .send(.request(digest, offset: transfer.bytes.count), to: source)
        }
    }
}
