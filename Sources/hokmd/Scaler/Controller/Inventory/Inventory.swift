internal import Core
internal import Gossip
internal import Provisioners

/// Tracks which instances exist at the provisioner: requests its list regularly, and counts how
/// often an instance was missing from it.
struct Inventory: Sendable {
    var listing: Listing?
    /// In how many consecutive lists each instance of the roster was missing.
    var absences: [InstanceID: Int] = [:]
    /// Instances that this scaler has seen in a list at least once.
    var everListed: Set<InstanceID> = []
    /// When the oldest unanswered request was sent; nil if the last one was answered.
    private(set) var unansweredSince: Moment?
    /// Why the last request failed; nil if it was answered.
    private(set) var failure: String?
    /// The instances in the last list whose names no scaler gave.
    private(set) var unnamed: [InstanceID] = []
    private var isListingNew = false
    /// Whether the list is from a provisioner that has been replaced. The new one may not work at all.
    var isOfFormerProvisioner = false
    private var lastRequest: UInt64 = 0
    private var lastRequestAt: Moment?
    /// When `lastRequest` was sent; nil if no answer is expected.
    private var openSince: Moment?
    private var nextRequestAt: Moment
    private var endedServers = EndedServers()

    private static let standbyInterval = Duration.seconds(300)

    init(at now: Moment) { nextRequestAt = now }

    func lists(_ id: InstanceID) -> Bool { listing?.has(id) ?? false }

    func doubt(about id: InstanceID) -> String? { listing?.instances[id]?.doubt }

    /// Whether the list is recent enough to act on. A slow list is old when it arrives, and the next one takes as
    /// long.
    func isFresh(_ context: ScalerContext) -> Bool {
        guard let listing, !isOfFormerProvisioner else { return false }
        let age = context.now - listing.requestedAt
        return age < context.settings.listStaleAfter + listing.duration * 2
    }

    /// For how long the provisioner has not listed; nil unless that is unusual.
    func silence(_ context: ScalerContext) -> Duration? {
        let usual = context.settings.listStaleAfter + (listing?.duration ?? .zero)
        return unansweredSince.map { context.now - $0 }.flatMap { $0 >= usual ? $0 : nil }
    }

    // MARK: Requests

    /// A request is due regularly, and again if no answer arrives.
    mutating func requestIfDue(_ context: inout ScalerContext) {
        let dueAt = openSince.map { $0 + context.settings.outcomeWithin } ?? nextRequestAt
        if context.now >= dueAt { request(&context) }
    }

    /// Requests a list now and then for a standby, so that it finds a dead token before it has to take over.
    mutating func tryCredentials(_ context: inout ScalerContext) {
        let interval =
            unansweredSince == nil ? Self.standbyInterval : context.settings.outcomeWithin
        let isRecent = lastRequestAt.map { (.zero..<interval).contains(context.now - $0) }
        if isRecent != true { request(&context) }
    }

    mutating func request(_ context: inout ScalerContext) {
        lastRequest += 1
        lastRequestAt = context.now
        openSince = context.now
        nextRequestAt = context.now + context.settings.listEvery
        if unansweredSince == nil { unansweredSince = context.now }
        context.effects.append(.list(request: lastRequest))
    }

    mutating func scheduleRequest(by time: Moment) { nextRequestAt = min(nextRequestAt, time) }

    /// Drops the open request and the counts of absences.
    mutating func reset() {
        absences.removeAll()
        openSince = nil
    }

    // MARK: Answers

    /// - Returns: whether the request was still open. Other answers are ignored.
    mutating func store(
        _ instances: [ListedInstance], request: UInt64, _ context: inout ScalerContext
    ) -> Bool {
        guard let requestedAt = close(request, &context) else { return false }
        unansweredSince = nil
        failure = nil
        let prefix = context.settings.namePrefix
        unnamed = instances.map(\.id).filter {
            $0.serial(prefix: prefix) == nil && !LaunchedNode.isName($0.name)
        }
        let duration = max(context.now - requestedAt, .zero)
        take(instances, named: prefix, requestedAt: requestedAt, duration: duration)
        return true
    }

    /// Stores those instances of a list whose names have this prefix.
    mutating func take(
        _ instances: [ListedInstance], named prefix: String, requestedAt: Moment, duration: Duration
    ) {
        let own = instances.filter { $0.id.serial(prefix: prefix) != nil }
        listing = Listing(
            requestedAt: requestedAt, duration: duration,
            instances: Dictionary(own.map { ($0.id, $0) }, uniquingKeysWith: { one, _ in one }))
        isListingNew = true
        isOfFormerProvisioner = false
    }

    mutating func fail(_ request: UInt64, reason: String, _ context: inout ScalerContext) {
        guard close(request, &context) != nil else { return }
        failure = Instance.bounded(reason)
        nextRequestAt = context.now + context.settings.retryFirst
    }

    /// - Returns: when the request was sent; nil if it is no longer open.
    private mutating func close(_ request: UInt64, _ context: inout ScalerContext) -> Moment? {
        if request == lastRequest, let requestedAt = openSince.take() { return requestedAt }
        context.counters[.inputsIgnored] += 1
        return nil
    }

    /// Returns each list once.
    mutating func consumeNewListing() -> Listing? {
        guard isListingNew, let listing else { return nil }
        isListingNew = false
        everListed.formUnion(listing.instances.values.filter { $0.doubt == nil }.map(\.id))
        return listing
    }

    /// Reports the missing nodes that have certainly ended. Called once for each list.
    mutating func reportEnded(
        among missing: Set<NodeID>, serial: UInt64, _ context: inout ScalerContext
    ) {
        guard let listing else { return }
        let now = context.now
        let settings = context.settings
        let prefixes = [settings.ownPrefix, settings.namePrefix].compactMap(\.self)
        let ended = endedServers.update(
            listing, missing: missing, serial: serial, prefixes: prefixes)
        if endedServers.needsConfirmation { scheduleRequest(by: now + settings.decideEvery) }
        if !ended.isEmpty { context.effects.append(.ended(ended)) }
    }

    mutating func mapTimes(_ map: (Moment) -> Moment, _ context: ScalerContext) {
        if let requestedAt = listing?.requestedAt { listing?.requestedAt = map(requestedAt) }
        openSince = openSince.map(map)
        unansweredSince = unansweredSince.map(map)
        nextRequestAt = min(map(nextRequestAt), context.now + context.settings.listEvery)
    }
}

/// The latest list of the instances that exist at the provisioner.
struct Listing: Equatable, Sendable {
    /// When the list was requested. It may lack later changes.
    var requestedAt: Moment
    /// How long the provisioner has needed for it.
    var duration = Duration.zero
    var instances: [InstanceID: ListedInstance]

    var ids: [InstanceID] { Array(instances.keys) }

    func has(_ id: InstanceID) -> Bool { instances[id] != nil }
}
