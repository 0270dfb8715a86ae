internal import Core
internal import Glibc
internal import Logging
internal import NIOCore
internal import NIOPosix
internal import Platform

/// Runs a node's two state machines, `SWIM` and `ViewMachine`, on one event loop. It passes all
/// input to them, and `flush` carries out their effects once after each burst of input.
///
/// The driver passes itself to its parts with each call, so that they need no reference cycle.
final class GossipDriver {
    /// How often the totals are logged at level debug.
    private static let reportInterval = Duration.seconds(10)
    /// How often the node checks whether its machine still has the announced address. This is
    /// shorter than the time after which other members consider the node failed.
    private static let addressCheckInterval = Duration.milliseconds(500)

    let options: GossipOptions
    let log: Logger
    let eventLoop: any EventLoop
    let fail: @Sendable (GossipError) -> Void

    var swim: SWIM
    var views: ViewMachine
    var generator = Randomness.system()
    /// Events that wait for the view machine.
    var viewInputs: [ViewEvent] = []

    let transport: GossipTransport
    let discovery: AddressDiscovery
    let inquiry = SeedInquiry()
    let versions = VersionWatch()
    let keys: KeyService
    let store: StateWriter
    let publisher: SnapshotPublisher
    let statusLog: StatusLog
    /// Nil if the node keeps no state.
    let diskWatch: DiskWatch?
    var names: NodeNames
    var messages = DirectMessageQueue()

    /// This node's record as the view machine and the subscribers last received it.
    var reportedOwn: Member
    /// The node that has this node's name, and when that was first reported.
    var nameTaken: (by: Address, since: Instant)?
    var departure: Departure?
    /// The broken links of each event loop that has some.
    var brokenLinks: [ObjectIdentifier: [BrokenLink]] = [:]
    /// Completes with the names of the members that have not acknowledged the departure.
    private var departed: EventLoopPromise<[String]>?
    /// Receives the result of the recovery that is under way.
    var recovery: EventLoopPromise<View>?
    var firstView: EventLoopPromise<Void>?

    /// The buffer for outgoing packets.
    private var packet: [UInt8] = []
    private var timer: (scheduled: Scheduled<Void>, at: Instant)?
    private var isFlushing = false
    private var nextReport: Instant
    private var nextAddressCheck: Instant
    private(set) var isClosed = false

    init(_ start: GossipStart, eventLoop: any EventLoop, pool: NIOThreadPool, cell: SnapshotCell) {
        let now = start.options.timeScale.instant(.now())
        options = start.options
        log = start.log
        fail = start.fail
        self.eventLoop = eventLoop
        transport = GossipTransport(sockets: start.sockets)
        discovery = AddressDiscovery(start, eventLoop: eventLoop, now: now)
        keys = KeyService(start)
        store = StateWriter(
            start, queue: DiskQueue(eventLoop: eventLoop, pool: pool, log: start.log))
        publisher = SnapshotPublisher(cell: cell)
        statusLog = StatusLog(now: now)
        diskWatch = start.options.stateDirectory.map(DiskWatch.init)
        names = NodeNames(start.names)
        var configuration = start.configuration
        configuration.timing = start.options.timing
        var viewConfiguration = ViewMachine.Configuration(
            id: NodeID(name: configuration.name), founders: start.options.foundersCount)
        viewConfiguration.hasSeeds = !start.options.seeds.isEmpty
        viewConfiguration.isLaunched = start.options.isLaunched
        viewConfiguration.timing = start.options.viewTiming
        views = ViewMachine(viewConfiguration, stored: start.promises, now: now)
        configuration.metadata.disk = views.offeredDisk
        swim = SWIM(configuration, generator: .system(), now: now)
        Self.setTimeOfDay(in: &swim)
        swim.setReadOnlyKeyFile(keys.readOnlyFileKeys)
        reportedOwn = swim.own
        nextAddressCheck = now
        nextReport = now.advanced(by: Self.reportInterval)
    }

    var now: Instant { options.timeScale.instant(.now()) }

    private static func setTimeOfDay(in swim: inout SWIM) {
        let time = NodeClock.now
        swim.setTime(
            wallClock: UInt64(clamping: time.earliest), doubt: UInt64(time.latest - time.earliest))
    }

    func begin(founded: EventLoopPromise<Void>?) {
        firstView = founded
        viewInputs = [.start, .member(swim.own, receivedAt: now)]
        publisher.isChanged = true
        flush()
    }

    // MARK: Input

    func receive(_ datagram: ByteBuffer, from source: Address) {
        swim.receive(datagram.readableBytesSpan, from: source, now: now)
    }

    /// Returns the answer to a stream request, or nil if it gets none.
    func answer(_ request: [UInt8], from source: Address) -> [UInt8]? {
        if let key = versions.receive(request, driver: self)?.key {
            flush()
            return versions.ownNotice(key: key, driver: self)
        }
        var reply: [UInt8] = []
        let isAnswered = swim.receive(
            request: request.span.bytes, from: source, now: now, into: &reply)
        flush()
        return isAnswered ? reply : nil
    }

    /// Passes an input to the machines and carries out its effects.
    func input(_ body: (Instant) -> Void) {
        guard !isClosed else { return }
        body(now)
        flush()
    }

    // MARK: Output

    /// Handles all events of the machines and sends all of their packets.
    func flush() {
        guard !isFlushing, !isClosed else { return }
        isFlushing = true
        let now = self.now
        while true {
            var isQuiet = true
            while let event = swim.pollEvent() {
                isQuiet = false
                handle(event, now: now)
            }
            reportOwnRecord(now)
            runViews(now)
            // The view machine must have this node's own record before it can decide.
            if !swim.isLeaving, departure?.isDue(swim: swim, views: views, now: now) == true {
                isQuiet = false
                swim.leave(now: now)
            }
            messages.sendWaiting(by: &swim, now: now)
            while let outbound = swim.pollSend(into: &packet) {
                isQuiet = false
                transmit(outbound, now: now)
            }
            if isQuiet, viewInputs.isEmpty { break }
        }
        publisher.publish(driver: self)
        statusLog.logRejections(now: now, driver: self)
        isFlushing = false
        scheduleTimer(now)
    }

    private func transmit(_ outbound: Outbound, now: Instant) {
        switch outbound {
        case .datagram(let target):
            // A seed may have an address of a family or network that this socket can't send to.
            // This does not count as a send error.
            guard transport.sockets.reaches(target) else { return }
            let code = transport.sockets.send(packet, to: target)
            if code != 0 { swim.sendFailed(to: target, now: now) }
        case .request(let id, let target, let timeout):
            transport.request(id, packet, to: target, timeout: timeout, driver: self)
        }
    }

    /// Schedules a timer for the next deadline of the machines. A timer that would fire earlier is
    /// kept, since that does no harm.
    private func scheduleTimer(_ now: Instant) {
        guard !isClosed else { return }
        var next = min(swim.nextDeadline, views.nextDeadline)
        if let departure, !swim.isLeaving { next = min(next, departure.deadline) }
        next = max(next, now.advanced(by: .microseconds(500)))
        if let timer, timer.at <= next { return }
        timer?.scheduled.cancel()
        let deadline = options.timeScale.deadline(next)
        let scheduled = eventLoop.assumeIsolated().scheduleTask(deadline: deadline) { self.wake() }
        timer = (scheduled, next)
    }

    private func wake() {
        timer = nil
        let now = self.now
        Self.setTimeOfDay(in: &swim)
        if swim.nextDeadline <= now { swim.advance(to: now) }
        if views.nextDeadline <= now { viewInputs.append(.tick) }
        if now >= nextAddressCheck {
            nextAddressCheck = now.advanced(by: Self.addressCheckInterval)
            discovery.updateOwnAddress(now, driver: self)
            discovery.warnOfLoopback(now, driver: self)
            versions.expire(now: now, driver: self)
            inquiry.inquire(now: now, driver: self)
            watchDisk()
        }
        flush()
        publisher.cell.set(swim.counters)
        statusLog.warnIfWithoutCluster(now: now, driver: self)
        guard now >= nextReport else { return }
        nextReport = now.advanced(by: Self.reportInterval)
        input { keys.sendRetiredKeysToRandomMember(now: $0, driver: self) }
        if !views.seesMajority {
            input { sendMissingNames(to: views.evidence.presentIDs, now: $0) }
        }
        statusLog.logTraffic(driver: self)
    }

    private func watchDisk() {
        guard let diskWatch, diskWatch.update(writeTime: views.writes.writeTime) else { return }
        publisher.isChanged = true
    }

    // MARK: Leaving and closing

    func depart(within drainTime: Duration, promise: EventLoopPromise<[String]>) {
        guard !isClosed, departure == nil, !swim.isLeaving, !store.queue.isHeld else {
            promise.succeed([])
            return
        }
        input { now in
            departure = Departure(drainTime: drainTime, views: views, now: now)
            departed = promise
            publisher.isChanged = true
            var metadata = swim.own.metadata
            metadata.state = .draining
            swim.update(metadata, now: now)
        }
    }

    func finishDeparture(missing: [NodeID]) {
        departed?.succeed(missing.map(name(of:)))
        departure = nil
        departed = nil
    }

    /// Closes all connections without informing other nodes.
    func close() {
        guard !isClosed else { return }
        isClosed = true
        timer?.scheduled.cancel()
        timer = nil
        discovery.close()
        transport.close()
        publisher.close()
        keys.finishChange(.failure(GossipClosed()))
        finishRecovery(.failure(GossipClosed()))
        firstView?.fail(GossipClosed())
        firstView = nil
        finishDeparture(missing: [])
    }
}
