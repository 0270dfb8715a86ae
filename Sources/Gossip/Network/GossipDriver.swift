internal import Core
internal import Logging
internal import NIOCore
internal import NIOPosix

/// Runs a node's two state machines, `SWIM` and `ViewMachine`, on one event loop. It passes all
/// input to them, and `settle` carries out their effects once after each burst of input.
final class GossipDriver {
    /// How often the totals are logged at level debug.
    private static let reportInterval = Duration.seconds(10)
    /// How often the node checks whether its machine still has the announced address. This is
    /// shorter than the time after which other members consider the node failed.
    private static let lookInterval = Duration.milliseconds(500)

    let options: GossipOptions
    let log: Logger
    let eventLoop: any EventLoop
    let pool: NIOThreadPool
    let state: StateDirectory?
    let cell: SnapshotCell
    let sockets: Sockets
    let disk: DiskQueue
    let fail: @Sendable (GossipError) -> Void

    var swim: SWIM
    var views: ViewMachine
    var generator = Randomness.system()
    /// Events that wait for the view machine.
    var viewInputs: [ViewEvent] = []
    /// Long messages that wait until a stream request is available.
    var waitingMessages: [(bytes: [UInt8], target: NodeID)] = []

    // The connections to other nodes.
    var datagrams: (any Channel)?
    var listener: (any Channel)?
    var streams: [ObjectIdentifier: any Channel] = [:]
    var streamsByHost: [Address: Int] = [:]
    var exchanges: [UInt32: Exchange] = [:]
    var packet: [UInt8] = []
    var refusedStreams: UInt64 = 0
    var knownPeers: [Address]
    /// The addresses of each seed; empty for a name that is not resolved yet.
    var seeds: [[Address]]
    /// The address that this node had when it joined; nil if that was a loopback address.
    var home: Address?
    let names: SeedNames?
    /// The number of names that are being looked up.
    var namesAsked = 0
    /// Whether each name has been looked up once, successfully or not.
    var areNamesKnown: Bool

    // The data for subscribers and the log.
    var snapshot: ClusterSnapshot
    var clusterEvents: [ClusterEvent] = []
    var isChanged = false
    var subscriptions: [ClusterSubscription] = []
    var reportedOwn: Member
    var savedInstance: UInt64
    var complaints: RejectionLog
    var patience: JoinLogTimer
    var loopbackPatience: JoinLogTimer
    var nameTakenSince: Instant?
    var nameTakenBy: Address?
    var inquiry = SeedInquiry()
    /// Whether this node knows present members of a cluster, but the packets that they send to it
    /// do not arrive.
    var isUnreached = false

    var departure: Departure?
    var keyPromise: EventLoopPromise<KeyReport>?
    /// The content of the key file when it was last read or written.
    var filedKeyring: Keyring
    /// Whether the key file can't be written.
    var isKeyFileFixed: Bool
    var firstView: EventLoopPromise<Void>?

    private var timer: (scheduled: Scheduled<Void>, at: Instant)?
    private var isSettling = false
    private var nextReport: Instant
    private var nextLook: Instant
    private(set) var isClosed = false

    init(_ start: GossipStart, eventLoop: any EventLoop, pool: NIOThreadPool, cell: SnapshotCell) {
        let now = start.options.timeScale.instant(.now())
        options = start.options
        log = start.log
        fail = start.fail
        sockets = start.sockets
        state = start.state
        self.eventLoop = eventLoop
        self.pool = pool
        self.cell = cell
        disk = DiskQueue(eventLoop: eventLoop, pool: pool, log: start.log)
        var configuration = start.configuration
        configuration.timing = start.options.timing
        filedKeyring = configuration.keyring
        isKeyFileFixed = start.isKeyFileFixed
        var viewing = ViewMachine.SWIMConfiguration(
            id: NodeID(name: configuration.name), founders: start.options.foundersCount)
        viewing.isToJoin = !start.options.seeds.isEmpty
        viewing.isLaunched = start.options.isLaunched
        viewing.timing = start.options.viewTiming
        views = ViewMachine(viewing, stored: start.promises, now: now)
        configuration.metadata.disk = views.offeredDisk
        swim = SWIM(configuration, generator: .system(), now: now)
        swim.note(wallClock: Self.wallSeconds)
        if isKeyFileFixed { swim.noteKeyFile(filedKeyring.keys.map(\.id)) }
        reportedOwn = swim.own
        savedInstance = swim.own.incarnation.instance
        knownPeers = start.peers
        seeds = start.options.numericSeeds
        let names = start.options.seeds.filter { $0.numeric == nil }
        areNamesKnown = names.isEmpty
        self.names = names.isEmpty ? nil : SeedNames(names, eventLoop: eventLoop)
        snapshot = cell.snapshot
        complaints = RejectionLog(now: now)
        patience = JoinLogTimer(now: now)
        loopbackPatience = patience
        nextLook = now
        nextReport = now.advanced(by: Self.reportInterval)
    }

    var now: Instant { options.timeScale.instant(.now()) }

    func begin(founded: EventLoopPromise<Void>?) {
        firstView = founded
        viewInputs = [.start, .member(swim.own, heard: now)]
        isChanged = true
        settle()
    }

    // MARK: Input

    func receive(_ datagram: ByteBuffer, from source: Address) {
        swim.receive(datagram.readableBytesSpan, from: source, now: now)
    }

    /// Returns the answer to a stream request, or nil if it gets none.
    func answer(_ request: [UInt8], from source: Address) -> [UInt8]? {
        var reply: [UInt8] = []
        let isAnswered = swim.receive(
            request: request.span.bytes, from: source, now: now, into: &reply)
        settle()
        return isAnswered ? reply : nil
    }

    /// Passes an input to the machines and carries out its effects.
    func input(_ body: (Instant) -> Void) {
        guard !isClosed else { return }
        body(now)
        settle()
    }

    // MARK: Output

    /// Handles all events of the machines and sends all of their packets.
    func settle() {
        guard !isSettling, !isClosed else { return }
        isSettling = true
        let now = self.now
        while true {
            var isQuiet = true
            stepDeparture(now)
            while let event = swim.pollEvent() {
                isQuiet = false
                take(event, now: now)
            }
            noteOwn(now)
            runViews(now)
            sendWaiting(now)
            while let outbound = swim.pollSend(into: &packet) {
                isQuiet = false
                transmit(outbound, now: now)
            }
            if isQuiet, viewInputs.isEmpty { break }
        }
        publish()
        if let complaint = complaints.due(swim.counters, refusedStreams, now: now) {
            log.warning("gossip refused", metadata: complaint)
        }
        isSettling = false
        arm(now)
    }

    private func transmit(_ outbound: Outbound, now: Instant) {
        switch outbound {
        case .datagram(let target):
            // A seed may have an address of a family or network that this socket can't send to.
            // This does not count as a send error.
            guard sockets.reaches(target) else { return }
            let code = sockets.send(packet, to: target)
            if code != 0 { swim.sendFailed(to: target, now: now) }
        case .request(let id, let target, let timeout):
            request(id, packet, to: target, timeout: timeout)
        }
    }

    /// Schedules a timer for the next deadline of the machines. A timer that would fire earlier is
    /// kept, since that does no harm.
    private func arm(_ now: Instant) {
        guard !isClosed else { return }
        var next = min(swim.nextDeadline, views.nextDeadline)
        if let departure, swim.leaving == nil { next = min(next, departure.deadline) }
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
        swim.note(wallClock: Self.wallSeconds)
        if swim.nextDeadline <= now { swim.advance(to: now) }
        if views.nextDeadline <= now { viewInputs.append(.tick) }
        if now >= nextLook {
            nextLook = now.advanced(by: Self.lookInterval)
            lookAtOwnAddress(now)
            complainOfLoopback(now)
            inquire(now: now)
        }
        settle()
        cell.set(swim.counters)
        if let reason = snapshot.lack(founders: options.foundersCount), patience.isOver(now: now) {
            log.warning(
                "no cluster yet",
                metadata: [
                    "reason": "\(reason)",
                    "seeds": "\(options.seeds.map(\.description).joined(separator: ","))",
                ])
        }
        guard now >= nextReport else { return }
        nextReport = now.advanced(by: Self.reportInterval)
        input { tellRetiredKeysToAnyone(now: $0) }
        let counters = swim.counters
        log.debug(
            "gossip traffic",
            metadata: [
                "packets-sent": "\(counters.packetsSent)", "bytes-sent": "\(counters.bytesSent)",
                "packets-received": "\(counters.packetsReceived)",
                "bytes-received": "\(counters.bytesReceived)",
                "members": "\(swim.table.presentCount)",
            ])
    }

    // MARK: Closing

    /// Closes all connections without informing other nodes.
    func close() {
        guard !isClosed else { return }
        isClosed = true
        timer?.scheduled.cancel()
        timer = nil
        names?.end()
        datagrams?.close(promise: nil)
        listener?.close(promise: nil)
        for channel in streams.values { channel.close(promise: nil) }
        for exchange in exchanges.values { exchange.end() }
        exchanges = [:]
        subscriptions = []
        keyPromise?.fail(GossipClosed())
        keyPromise = nil
        firstView?.fail(GossipClosed())
        firstView = nil
        departure?.promise.succeed([])
        departure = nil
    }
}

/// The service was closed before it could answer.
public struct GossipClosed: Error {
    public init() {}
}
