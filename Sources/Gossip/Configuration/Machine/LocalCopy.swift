internal import ClusterModel
internal import Core

/// A node's copy of the configuration: the version in force, the drafts that it stores for other nodes, and
/// what of these is on its disk.
struct LocalCopy: Sendable {
    struct Held: Equatable, Sendable {
        let stamp: ConfigurationStamp
        let version: ConfigurationVersion
    }

    private struct Offer {
        let stamp: ConfigurationStamp
        let expiry: Instant
        var isAnswered = false
    }

    /// Each node offers one draft at a time, and all drafts end with the next version.
    private static let draftsMax = 16
    /// The sender repeats its offer much more often.
    private static let offerLifetime = Duration.seconds(5)
    private static let writeRetry = Duration.seconds(2)

    private let role: NodeRole
    var store: ContentStore
    /// The version in force on this node.
    private(set) var current: Held?
    /// The lineage of the view that has named `current`.
    private(set) var lineage: UInt64
    private var drafts: [ConfigurationStamp]
    private var decoded: [ContentDigest: ConfigurationVersion] = [:]
    private var offers: [NodeID: Offer] = [:]

    /// What the disk has, and what it is getting. Both lack the contents, which the digests stand for.
    private var written: (head: StoredConfiguration, digests: Set<ContentDigest>)
    private var writing: (head: StoredConfiguration, digests: Set<ContentDigest>)?
    /// When the next write may begin after one that has failed.
    private var retryAt: Instant?

    init(_ stored: StoredConfiguration, role: NodeRole) {
        self.role = role
        store = ContentStore(stored.contents)
        lineage = stored.lineage
        drafts = stored.drafts
        var head = stored
        head.contents = [:]
        written = (head, Set(store.contents.keys))
        current = stored.current.flatMap { whole($0) }
    }

    /// Whether the disk has the node's record of an attempt.
    func hasStoredAttempt(_ id: UInt64) -> Bool {
        written.head.memory.proposed.contains { $0.id == id }
    }

    var nextDeadline: Instant { min(store.nextDeadline, retryAt ?? .never) }

    /// The revision of `current` if the disk has it, and otherwise 0.
    var storedRevision: UInt64 {
        current.flatMap { isStored($0.stamp) ? $0.stamp.revision : nil } ?? 0
    }

    func isStored(_ stamp: ConfigurationStamp) -> Bool {
        written.head.current == stamp || written.head.drafts.contains(stamp)
    }

    /// The version of a stamp, with or without the content of its files.
    mutating func held(_ stamp: ConfigurationStamp) -> Held? {
        if decoded[stamp.digest] == nil {
            decoded[stamp.digest] = store.contents[stamp.digest].flatMap(ConfigurationVersion.init)
        }
        return decoded[stamp.digest].map { Held(stamp: stamp, version: $0) }
    }

    private mutating func whole(_ stamp: ConfigurationStamp) -> Held? {
        held(stamp).flatMap { store.hasAll(role.required(of: $0.version.values)) ? $0 : nil }
    }

    /// Puts a version in force if the node has all that it needs of it.
    mutating func adopt(_ stamp: ConfigurationStamp, lineage: UInt64) {
        drafts.removeAll { $0.revision <= stamp.revision && $0 != stamp }
        offers = offers.filter { $0.value.stamp.revision > stamp.revision }
        guard let new = whole(stamp) else { return }
        if new.version.origin != current?.version.origin ?? new.version.origin { drafts = [] }
        drafts.removeAll { $0 == stamp }
        current = new
        self.lineage = lineage
    }

    /// Adds a draft of this node or of another one.
    mutating func receiveOffer(_ stamp: ConfigurationStamp, from source: NodeID, now: Instant) {
        offers[source] = Offer(stamp: stamp, expiry: now + Self.offerLifetime)
    }

    /// The members that have offered drafts, which they can send.
    var offerers: [NodeID] { offers.keys.sorted() }

    /// The contents that the node should fetch for a version and for the offered drafts.
    mutating func wanted(for target: ConfigurationStamp?, now: Instant) -> [ContentDigest] {
        offers = offers.filter { $0.value.expiry > now }
        let stamps = [target].compactMap(\.self) + offers.values.map(\.stamp)
        return stamps.flatMap { stamp in
            [stamp.digest] + (held(stamp).map { role.wanted(of: $0.version.values) } ?? [])
        }
    }

    /// Takes the offered drafts that are whole, and confirms those that the disk has.
    mutating func answerOffers() -> [(ConfigurationStamp, to: NodeID)] {
        var answers: [(ConfigurationStamp, to: NodeID)] = []
        for source in offerers {
            guard let offer = offers[source], !offer.isAnswered else { continue }
            if !drafts.contains(offer.stamp), whole(offer.stamp) != nil {
                drafts = (drafts + [offer.stamp]).suffix(Self.draftsMax)
            }
            guard drafts.contains(offer.stamp), isStored(offer.stamp) else { continue }
            offers[source]?.isAnswered = true
            answers.append((offer.stamp, source))
        }
        return answers
    }

    /// Drops the contents that nothing names any longer, and begins a write if the disk lacks something.
    ///
    /// - Parameter unstored: further contents that must stay in memory.
    mutating func save(_ memory: NodeMemory, keeping unstored: [ContentDigest], now: Instant)
        -> StoredConfiguration?
    {
        var named =
            memory.legacy.values.digests
            + memory.baseline.values.filter(\.key.part.isOffered).digests
        for stamp in [current?.stamp].compactMap(\.self) + drafts {
            guard let version = held(stamp)?.version else { continue }
            // The former files let the cluster go back.
            let former = role.isFurther ? [] : version.changes.map(\.former)
            named += [stamp.digest] + ([version.values] + former).flatMap(\.digests)
        }
        store.keep(only: Set(named + unstored))
        decoded = decoded.filter { store.contents[$0.key] != nil }
        var head = StoredConfiguration()
        head.current = current?.stamp
        head.lineage = lineage
        head.drafts = drafts
        head.memory = memory
        let digests = Set(named.filter { store.contents[$0] != nil })
        guard writing == nil, retryAt ?? now <= now else { return nil }
        retryAt = nil
        guard (head, digests) != written else { return nil }
        writing = (head, digests)
        head.contents = store.contents.filter { digests.contains($0.key) }
        return head
    }

    mutating func finishWrite(isDone: Bool, now: Instant) {
        guard let finished = writing.take() else { return }
        if isDone { written = finished } else { retryAt = now + Self.writeRetry }
    }
}
