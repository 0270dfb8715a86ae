package import Core
package import Gossip
package import Keys

/// One simulated node: the state machines of its current instance, and what survives a restart.
///
/// A class, because its state machines are accessed many times in each step, and a value would be
/// copied each time.
package final class SimulatedNode {
    /// Whether the node's process is running.
    package enum State: Equatable, Sendable {
        /// Not running. `isMachineUp` tells whether its machine still answers and refuses connections.
        case down(isMachineUp: Bool)
        case up
        /// Suspended by the operating system. Time passes without the process noticing.
        case paused
    }

    /// The stages of leaving the cluster.
    package enum Lifecycle: Equatable, Sendable {
        case staying
        case draining
        case leaving
        case departed
    }

    package let index: Int
    package let name: String
    package let id: NodeID
    package let modes: Metadata.Modes
    package let zone: String
    package internal(set) var address: Address
    /// Counts the node's starts. Events for an earlier start are dropped.
    package internal(set) var startNumber = 0
    package internal(set) var state = State.down(isMachineUp: true)
    package internal(set) var lifecycle = Lifecycle.staying
    /// Whether the node ended for good at a moment when the cluster must not depend on it.
    package internal(set) var isAbandoned = false
    /// Whether the node leaves without a plan to start it again.
    package var isRetiring = false
    /// Whether an operator or a provisioner has ever removed the node, so that the cluster may shrink.
    var wasDismissed = false
    /// Whether the node has a key file but no seeds, like the first machine of a cluster.
    var isFirstMachine = false
    /// Whether the node can't help running a cluster of its own, whose views the checks ignore.
    var isApart = false
    /// Ranks how long the node's vote lasts, the longest first.
    var lifetime: Int { isLaunched ? 2 : VoterID(node: id, disk: disk.id).isVolatile ? 1 : 0 }
    /// What the node stores before it ends, because a recovery has shut it out.
    var shutOutWith: Promises?
    package internal(set) var swim: SWIM
    package internal(set) var views: ViewMachine
    package var clock: SimulatedClock
    package var disk: SimulatedDisk
    /// The content of the key file.
    package internal(set) var keyring: Keyring
    package var founders: Int
    /// Whether the operating system rejects all packets that the node sends.
    package var cannotSend = false
    package private(set) var actors: [any SimulatedActor] = []
    /// When each actor must be woken next, according to its last answer.
    private(set) var actorDeadlines: [Instant] = []

    /// Whether the node considers itself isolated.
    package internal(set) var isolated = false

    /// Long messages that wait until a stream is available.
    var directMessages = DirectMessageQueue()

    var generator: Randomness
    /// The next scheduled wake-up in the simulation's time, and the deadline that it is for. An
    /// earlier deadline needs a new one.
    var nextWake: (at: Instant, deadline: Instant)?
    /// The node's own record that its view machine received last. Every change of the record raises
    /// the incarnation.
    var sentOwnRecord: (incarnation: Incarnation, status: MemberStatus)?
    /// The events that wait in the sockets of a paused node, and their total size in bytes.
    var inbox: [WorldEvent] = []
    var inboxBytes = 0
    var loop = SimulatedLoop()
    /// How many successive wake-ups left a deadline in the past.
    var spins = 0
    /// The members that this node informed when it left, and the number of their start at that
    /// time.
    var partners: [NodeID: Int] = [:]
    /// An earlier state, for the injected bug `rollBack`.
    var earlier: SWIM?

    /// The size of a socket's receive buffer in bytes (Linux's `rmem_default`).
    static let inboxBytesMax = 212_992

    init(
        index: Int, name: String, id: NodeID, modes: Metadata.Modes, zone: String,
        address: Address, swim: SWIM, views: ViewMachine, clock: SimulatedClock,
        disk: SimulatedDisk, keyring: Keyring, founders: Int, generator: Randomness
    ) {
        self.index = index
        self.name = name
        self.id = id
        self.modes = modes
        self.zone = zone
        self.address = address
        self.swim = swim
        self.views = views
        self.clock = clock
        self.disk = disk
        self.keyring = keyring
        self.founders = founders
        self.generator = generator
        if !modes.contains(.server) { loop.pacer.interval = .milliseconds(12) }
    }

    /// Whether a scaler launched the node.
    package var isLaunched = false
    /// Without a state directory, the node has a new disk at each start.
    package var hasStateDirectory = true
    /// Whether the node stops as after SIGTERM. Its `departure` begins when its actors have stopped.
    var isStopping = false
    var departure: Departure?

    package var isUp: Bool { state == .up }
    /// Whether the node runs or is only paused.
    package var isAlive: Bool { state == .up || state == .paused }

    /// Whether the node has left and will not return. A node that crashed while it was draining
    /// will return.
    package var hasGone: Bool { lifecycle == .leaving || lifecycle == .departed }

    /// When the node must run next, in the time of its own clock.
    func nextDeadline() -> Instant {
        var next = min(swim.nextDeadline, views.nextDeadline)
        for deadline in actorDeadlines { next = min(next, deadline) }
        return next
    }

    func isGossipDue(_ now: Instant) -> Bool { swim.nextDeadline <= now }
    func areViewsDue(_ now: Instant) -> Bool { views.nextDeadline <= now }

    func hasToSend() -> Bool { swim.hasToSend() }

    /// Whether the node's own record has changed since the last call. The caller must then pass it
    /// to the view machine.
    func hasOwnRecordChanged() -> Bool {
        let incarnation = swim.node.table.entries[0].member.incarnation
        let status = swim.node.table.entries[0].member.status
        let isNews = sentOwnRecord?.incarnation != incarnation || sentOwnRecord?.status != status
        if isNews { sentOwnRecord = (incarnation, status) }
        return isNews
    }

    /// Describes a limit that the node's gossip exceeds; nil if there is none.
    func excess() -> String? {
        if let store = swim.overfullStore() { return "\(store) is too full" }
        return swim.hasOverflowed() ? "a queue has overflowed" : nil
    }

    /// A suspected member whose suspicion does not end within a minute.
    func endlessSuspect() -> NodeID? {
        for id in swim.node.table.suspects {
            let position = swim.node.table.position(of: id)
            let deadline =
                position.flatMap { swim.node.table.entries[$0].suspicion?.deadline } ?? .never
            if swim.node.now.duration(to: deadline) > .seconds(60) { return id }
        }
        return nil
    }

    func handle(_ event: ViewEvent, now: Instant) -> [ViewEffect] {
        views.handle(event, now: now, using: &generator)
    }

    func put(_ actors: [any SimulatedActor]) {
        self.actors = actors
        actorDeadlines = actors.map(\.nextDeadline)
    }

    func handle(_ input: ActorInput, actor: Int, now: Instant) -> [ActorEffect] {
        defer { actorDeadlines[actor] = actors[actor].nextDeadline }
        return actors[actor].handle(input, now: now, using: &generator)
    }

    func send(_ bytes: [UInt8], to target: NodeID, now: Instant) {
        directMessages.send(bytes, to: target, by: &swim, now: now)
    }

    func sendWaiting(now: Instant) { directMessages.sendWaiting(by: &swim, now: now) }
}
