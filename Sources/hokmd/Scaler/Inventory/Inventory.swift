import Core
import Policy

/// Tracks which instances exist at the provisioner: requests its list regularly, and counts how
/// often an instance was missing from it.
struct Inventory: Sendable {
    var listing: Listing?
    /// In how many consecutive lists each instance of the ledger was missing.
    var absences: [InstanceID: Int] = [:]
    /// Instances that this scaler has seen in a list at least once.
    var everListed: Set<InstanceID> = []
    /// When the oldest unanswered request was sent; nil if the last one was answered.
    private(set) var unansweredSince: Moment?
    /// The number of instances in the last list whose names no scaler gave.
    private(set) var foreignCount = 0
    private var isListingNew = false
    private var lastRequest: UInt64 = 0
    /// When `lastRequest` was sent; nil if no answer is expected.
    private var openSince: Moment?
    private var nextRequestAt: Moment
    private var endedServers = EndedServers()

    init(at now: Moment) { nextRequestAt = now }

    func lists(_ id: InstanceID) -> Bool { listing?.has(id) ?? false }

    /// Whether the list is recent enough to act on.
    func isFresh(at now: Moment, _ settings: ScalerSettings) -> Bool {
        listing.map { now - $0.requestedAt < settings.listStaleAfter } ?? false
    }

    // MARK: Requests

    /// A request is due regularly, and again if no answer arrives.
    func isRequestDue(at now: Moment, _ settings: ScalerSettings) -> Bool {
        openSince.map { now - $0 >= settings.outcomeWithin } ?? (now >= nextRequestAt)
    }

    /// - Returns: the number of the new request.
    mutating func request(at now: Moment, _ settings: ScalerSettings) -> UInt64 {
        lastRequest += 1
        openSince = now
        nextRequestAt = now + settings.listEvery
        if unansweredSince == nil { unansweredSince = now }
        return lastRequest
    }

    mutating func scheduleRequest(by time: Moment) { nextRequestAt = min(nextRequestAt, time) }

    /// Drops the open request and the counts of absences.
    mutating func reset() {
        absences.removeAll()
        openSince = nil
    }

    // MARK: Answers

    /// - Returns: whether the request was still open. Other answers are ignored.
    mutating func store(_ instances: [ListedInstance], request: UInt64, prefix: String) -> Bool {
        guard let requestedAt = openSince, request == lastRequest else { return false }
        (openSince, unansweredSince) = (nil, nil)
        let own = instances.filter { $0.id.serial(prefix: prefix) != nil }
        foreignCount = instances.count - own.count
        listing = Listing(
            requestedAt: requestedAt,
            instances: Dictionary(own.map { ($0.id, $0) }, uniquingKeysWith: { one, _ in one }))
        isListingNew = true
        return true
    }

    /// - Returns: whether the request was still open.
    mutating func fail(_ request: UInt64, retryAt: Moment) -> Bool {
        guard openSince != nil, request == lastRequest else { return false }
        openSince = nil
        nextRequestAt = retryAt
        return true
    }

    /// Returns each list once.
    mutating func consumeNewListing() -> Listing? {
        guard isListingNew, let listing else { return nil }
        isListingNew = false
        everListed.formUnion(listing.instances.keys)
        return listing
    }

    /// Returns those of the missing nodes that have certainly ended. Called once for each list.
    mutating func findEnded(
        among missing: Set<NodeID>, serial: UInt64, at now: Moment, _ settings: ScalerSettings
    ) -> Set<NodeID> {
        guard let listing else { return [] }
        let ended = endedServers.update(
            listing, missing: missing, serial: serial, prefix: settings.namePrefix)
        if endedServers.needsConfirmation { scheduleRequest(by: now + settings.decideEvery) }
        return ended
    }

    mutating func mapTimes(_ map: (Moment) -> Moment, now: Moment, _ settings: ScalerSettings) {
        if let requestedAt = listing?.requestedAt { listing?.requestedAt = map(requestedAt) }
        openSince = openSince.map(map)
        unansweredSince = unansweredSince.map(map)
        nextRequestAt = min(map(nextRequestAt), now + settings.listEvery)
    }
}
