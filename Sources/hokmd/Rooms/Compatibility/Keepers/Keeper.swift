public import Core
internal import DequeModule
public import Game
public import Gossip
public import Link

/// What the caller of `Keeper` has to carry out.
public enum KeeperEffect: Equatable, Sendable {
    case send(FrameBatch<KeeperFrame>, on: LinkID)
    /// Write this in one transaction, and then call `written`.
    case write(KeeperWrite)
    /// Keep a link to exactly these servers from now on. The keeper's own node may be among them.
    case link(to: Set<NodeID>)
    /// That server has a newer view.
    case fetchView(UInt64, from: NodeID)
    /// The store had this many rooms of another cluster. The next write replaces them all.
    case discardedForeignRooms(Int)
    /// The store has all rooms now. Put the file aside, if there is one. A later write begins a new one.
    case putFileAside
}

/// The part of a node that stores the rooms of all servers, as a state machine without I/O
/// (docs/decisions/durability.md). Every node has one, but only those that `KeeperRoster` names, or
/// that still have records, link to the servers.
///
/// After each call the caller carries out the effects from `popEffect`. It calls `advance` at
/// `nextDeadline`.
public struct Keeper {
    private struct Source {
        let link: LinkID
        var server: ServerInstance
        /// The rooms so far, while the server is sending all its records.
        var replacing: Set<RoomCode>?
        var stage: FeedFrame.Stage?
        /// The server's batches that have arrived, and those of the running write.
        var received: UInt64 = 0
        var writing: UInt64?
        var needsInventory = true
    }

    private let node: NodeID
    public private(set) var disk: KeeperDisk
    private var records: KeeperRecords
    private var view: View?
    private var roster = KeeperRoster()
    private var sources: [Source] = []
    private var linked: Set<NodeID> = []
    private var holdsLinks = false
    /// Servers of the view that have `durability: off`.
    private var abstaining: Set<ServerInstance> = []
    private var schedule = WriteSchedule()
    /// When the records are deleted because other nodes are the keepers now.
    private var retireAt: Milliseconds?
    private var stopAt: Milliseconds?
    private var effects: Deque<KeeperEffect> = []

    /// The time in which new keepers receive all records.
    private static let retireAfter: Milliseconds = 10_000
    /// How long a stopping keeper waits for servers that stop too.
    public static let stopWaitMax: Milliseconds = 2_000

    /// A keeper that has no records yet.
    public init(node: NodeID, hasDisk: Bool) {
        (self.node, disk, records) = (node, hasDisk ? .working : .absent, KeeperRecords())
        records.rewriteAll()
    }

    /// A keeper with the contents of its store.
    public init(node: NodeID, header: [UInt8], records: [UInt32: [UInt8]]) throws(WireError) {
        (self.node, disk) = (node, .working)
        self.records = try KeeperRecords(header: header, records: records)
    }

    /// A keeper with what is left of a damaged store. Its first write replaces all records.
    public init(node: NodeID, salvaging header: [UInt8]?, records: [UInt32: [UInt8]]) {
        (self.node, disk) = (node, .working)
        self.records = KeeperRecords(salvaging: header ?? [], records: records)
    }

    public var roomCount: Int { records.all.count }
    /// Stored rooms whose server is gone, and which no other server has taken yet.
    public var orphanCount: Int { records.orphans.count }

    public mutating func popEffect() -> KeeperEffect? { effects.popFirst() }

    private var needsWrite: Bool {
        disk != .absent && records.hasChanges && view?.hasKeepers == true
    }

    public var nextDeadline: Milliseconds? {
        let write = needsWrite ? schedule.deadline : nil
        return [write, retireAt, stopAt.flatMap { $0 > .min ? $0 : nil }].compactMap { $0 }.min()
    }

    /// Does everything that is due.
    public mutating func advance(to now: Milliseconds) {
        if let stopAt, stopAt <= now { self.stopAt = .min }
        if let retireAt, retireAt <= now {
            records.removeAll()
            updateLinks(now: now)
        }
        finishTurn(now)
    }

    // MARK: The cluster

    /// Handles a change of the view or of the members.
    public mutating func update(view: View?, roster: KeeperRoster, now: Milliseconds) {
        guard let view, view.number != self.view?.number || roster != self.roster else { return }
        self.roster = roster
        if view.number != self.view?.number {
            let hadKeepers = self.view?.hasKeepers ?? true
            self.view = view
            let foreign = records.install(view)
            if foreign > 0 { effects.append(.discardedForeignRooms(foreign)) }
            if hadKeepers, !view.hasKeepers {
                records.removeAll()
                for index in sources.indices {
                    (sources[index].stage, sources[index].replacing) = (nil, nil)
                }
                effects.append(.putFileAside)
            }
            abstaining = abstaining.filter { !roster.hasEnded($0) }
            renewInventories()
        }
        if records.recordEnd(where: roster.hasEnded) { renewInventories() }
        updateLinks(now: now)
        finishTurn(now)
    }

    /// Records that no server of these nodes runs: its provisioner or an operator has confirmed it.
    public mutating func recordEnd(of nodes: Set<NodeID>, now: Milliseconds) {
        let running = Set(sources.map(\.server))
        let isNews = records.recordEnd { nodes.contains($0.id) && !running.contains($0) }
        if isNews { renewInventories() }
        finishTurn(now)
    }

    /// Keeps the links to the servers while this node's ledger needs them.
    public mutating func holdLinks(_ isHolding: Bool, now: Milliseconds) {
        holdsLinks = isHolding
        updateLinks(now: now)
    }

    private mutating func updateLinks(now: Milliseconds) {
        guard let view else { return }
        let isNeeded = roster.keepers(in: view).contains(node)
        let isReplaced =
            !isNeeded && !records.isEmpty && records.header.horizon?.view == view.number
        retireAt = isReplaced ? retireAt ?? now + Self.retireAfter : nil
        let servers = isNeeded || holdsLinks || !records.isEmpty ? roster.servers(in: view) : []
        sources.removeAll { !servers.contains($0.server.id) }
        if servers != linked { effects.append(.link(to: servers)) }
        linked = servers
    }

    // MARK: Servers

    public mutating func linkUp(_ link: LinkID, to server: ServerInstance, now: Milliseconds) {
        sources.removeAll { $0.link == link }
        guard linked.contains(server.id) else { return }
        sources.append(Source(link: link, server: server))
        send([status], on: link)
        finishTurn(now)
    }

    public mutating func linkDown(_ link: LinkID) { sources.removeAll { $0.link == link } }

    public mutating func receive(_ batch: FrameBatch<FeedFrame>, on link: LinkID, now: Milliseconds)
    {
        guard let view, let index = sources.firstIndex(where: { $0.link == link }) else { return }
        let server = sources[index].server
        if batch.view > view.number { effects.append(.fetchView(batch.view, from: server.id)) }
        guard view.hasKeepers || batch.view > view.number else { return }
        let hadOrphans = !records.orphans.isEmpty
        for frame in batch.frames { handle(frame, from: index, view: batch.view, now: now) }
        // A server outside of the view changes orphans. The others only take their own.
        if view.server(server.id)?.instance != server.instance
            || (hadOrphans && records.orphans.isEmpty)
        {
            renewInventories()
        }
        finishTurn(now)
    }

    private mutating func handle(
        _ frame: FeedFrame, from index: Int, view: UInt64, now: Milliseconds
    ) {
        switch frame {
        case .abstain(let server): abstaining.insert(server)
        case .horizon(let horizon):
            guard records.advance(to: horizon) else { return }
            updateLinks(now: now)
        case _ where disk == .absent: break
        case .begin(let server):
            sources[index] = Source(link: sources[index].link, server: server, replacing: [])
            records.update(server, view: view) { _ in }
        case .put(let stored):
            records.put(stored)
            sources[index].replacing?.insert(stored.room)
            if stored.kind != .checkpoint { schedule.isUrgent = true }
        case .remove(let room, let epoch): records.remove(room, through: epoch)
        case .commit(let sequence, let stage):
            let server = sources[index].server
            if let rooms = sources[index].replacing {
                records.removeAll { $0.writer == server && !rooms.contains($0.room) }
            }
            (sources[index].replacing, sources[index].received) = (nil, sequence)
            sources[index].stage = stage
            records.update(server, view: view) {
                ($0.sequence, $0.hasEnded) = (sequence, stage == .ended)
            }
        }
    }

    // MARK: The disk

    /// Handles the end of the write that an effect asked for.
    public mutating func written(hasSucceeded: Bool, now: Milliseconds) {
        schedule.finish(hasSucceeded: hasSucceeded, now: now)
        if !hasSucceeded { records.rewriteAll() }
        if hasSucceeded != (disk == .working) {
            disk = hasSucceeded ? .working : .failing
            for source in sources { send([status], on: source.link) }
        }
        for source in sources where hasSucceeded {
            if let sequence = source.writing {
                send([.stored(sequence: sequence)], on: source.link)
            }
        }
        finishTurn(now)
    }

    /// Asks the servers for all that must be stored before this node stops.
    public mutating func beginStop(now: Milliseconds) {
        stopAt = stopAt ?? now + Self.stopWaitMax
        for source in sources { send([status], on: source.link) }
        finishTurn(now)
    }

    /// Whether the store can be closed after `beginStop`.
    public var hasStopped: Bool {
        guard let stopAt, !schedule.isWriting else { return false }
        guard disk == .working, view != nil, stopAt > .min else { return true }
        return !needsWrite
            && sources.allSatisfy { source in
                guard let stage = source.stage else { return source.replacing == nil }
                return stage == .ended || (stage == .flushed && !roster.isDraining(source.server))
            }
    }

    // MARK: The end of a turn

    private var status: KeeperFrame { .status(disk, isStopping: stopAt != nil) }

    private mutating func send(_ frames: [KeeperFrame], on link: LinkID) {
        effects.append(.send(FrameBatch(view: view?.number ?? 0, frames: frames), on: link))
    }

    private mutating func renewInventories() {
        for index in sources.indices { sources[index].needsInventory = true }
    }

    private mutating func finishTurn(_ now: Milliseconds) {
        guard let view else { return }
        // A server that stores nothing may continue an orphan's room, and end it unnoticed.
        if !records.orphans.isEmpty,
            view.servers.map(\.serverInstance).contains(where: abstaining.contains)
        {
            records.removeOrphans()
            renewInventories()
        }
        if sources.contains(where: \.needsInventory) { sendInventories(in: view) }
        guard needsWrite, schedule.begin(now: now) else { return }
        for index in sources.indices {
            sources[index].writing = sources[index].received > 0 ? sources[index].received : nil
            sources[index].received = 0
        }
        effects.append(.write(records.takeWrite()))
    }

    private mutating func sendInventories(in view: View) {
        var orphans: [NodeID: [KeeperFrame]] = [:]
        if !records.orphans.isEmpty {
            let placement = Rendezvous(view)
            for room in records.orphans.sorted(by: { $0.number < $1.number }) {
                guard let owner = placement.owner(of: PlacementKey(code: room.number)),
                    let stored = records.all[room]
                else { continue }
                orphans[owner, default: []].append(.orphan(stored))
            }
        }
        let end = KeeperFrame.inventory(records.header, orphans: records.orphans.count)
        for index in sources.indices where sources[index].needsInventory {
            sources[index].needsInventory = false
            let server = sources[index].server
            guard view.server(server.id)?.instance == server.instance else { continue }
            send(orphans[server.id, default: []] + [end], on: sources[index].link)
        }
    }
}

/// Decides when a keeper writes: one write at a time, and checkpoints in groups.
private struct WriteSchedule {
    /// Whether a move waits for the next write.
    var isUrgent = false
    private(set) var isWriting = false
    private var hasFailed = false
    private var notBefore = Milliseconds.min

    /// Under load this shares one `fsync` among the ends of many hands. Players don't notice it.
    private static let checkpointInterval: Milliseconds = 20
    private static let retryAfter: Milliseconds = 2_000

    var deadline: Milliseconds? { isWriting || notBefore == .min ? nil : notBefore }

    /// - Returns: false if the write has to wait.
    mutating func begin(now: Milliseconds) -> Bool {
        guard !isWriting, notBefore <= now || (isUrgent && !hasFailed) else { return false }
        (isWriting, isUrgent, notBefore) = (true, false, now + Self.checkpointInterval)
        return true
    }

    mutating func finish(hasSucceeded: Bool, now: Milliseconds) {
        invariant(isWriting, "each write ends once")
        (isWriting, hasFailed) = (false, !hasSucceeded)
        if hasFailed { notBefore = now + Self.retryAfter }
    }
}
