internal import Core
internal import Game
internal import Gossip
internal import Ledger
internal import Link
internal import Simulation

/// The file `results.db` of one state directory.
final class SimulatedLedgerFile {
    /// The world owns the node.
    unowned let node: SimulatedNode
    let disk: UInt64
    let identity: UInt64
    var contents: MemoryLedger.Contents
    /// An earlier state, with which the node's next disk may begin.
    var backup = MemoryLedger.Contents()
    /// The state after the running commit.
    var unfinished: MemoryLedger.Contents?
    /// Whether the node was killed after the faults, and so never starts again.
    var staysDown = false

    init(on node: SimulatedNode, identity: UInt64, contents: MemoryLedger.Contents) {
        (self.node, disk, self.identity, self.contents) = (node, node.disk.id, identity, contents)
    }

    var isDestroyed: Bool { disk != node.disk.id || node.isAbandoned || staysDown }
}

/// Drives the product's `LedgerMachine` on a simulated node with a disk, and stands in for its
/// requests to the site. As on the product's thread, inputs wait while a commit runs.
final class LedgerActor {
    private struct Post {
        let entry: LedgerEntry
        var at: Instant
        /// Nil while the request is on its way to the site.
        var outcome: DeliveryOutcome?
    }

    private var machine: LedgerMachine
    private let storage: MemoryLedger
    private let file: SimulatedLedgerFile
    /// The rooms' file on the same disk, whose faults this one shares.
    private let store: SimulatedStore
    private unowned let site: SimulatedSite
    private var inputs: [LedgerInput] = []
    private var commit: (endsAt: Instant, effects: [LedgerEffect])?
    private var posts: [Post] = []
    private var turnAt = Instant.never
    private var cluster: (view: UInt64, isKeeper: Bool)?

    private var bug: InjectedClusterBug { site.players.bug }

    init(beside store: SimulatedStore, site: SimulatedSite) {
        (self.store, self.site, file) = (store, site, site.openFile(at: store.node))
        if site.players.bug == .ledgerNotRead { file.contents = MemoryLedger.Contents() }
        storage = MemoryLedger(identity: file.identity, contents: file.contents)
        machine = LedgerMachine(
            node: store.node.id, storage: storage, events: [.matchEnded, .matchStarted],
            now: site.players.now.milliseconds)
    }

    var nextDeadline: Instant { posts.reduce(commit?.endsAt ?? turnAt) { min($0, $1.at) } }
    var isWriting: Bool { commit != nil }

    func handle(_ input: LedgerInput) { inputs.append(input) }

    func update(_ view: View, isKeeper: Bool) {
        guard cluster?.view != view.number || cluster?.isKeeper != isKeeper else { return }
        cluster = (view.number, isKeeper)
        handle(.cluster(view, isKeeper: isKeeper))
    }

    /// Does what is due, and returns the effects other than requests to the site.
    func advance(to now: Instant) -> [LedgerEffect] {
        advancePosts(to: now)
        var effects: [LedgerEffect] = []
        if let commit, commit.endsAt <= now {
            site.finishCommit(of: file)
            (effects, self.commit) = (commit.effects, nil)
        }
        if commit == nil, !inputs.isEmpty || turnAt <= now { effects += turn(now) }
        for case .deliver(let entry) in effects {
            posts.append(Post(entry: entry, at: now.advanced(by: site.endpoint.drawDelay())))
        }
        return effects.map(bug.sending)
    }

    private func turn(_ now: Instant) -> [LedgerEffect] {
        let (head, time) = (storage.head, site.players.now.milliseconds)
        storage.failure = store.isFull || file.node.disk.isBroken ? LedgerFailure("full") : nil
        let effects = machine.turn(inputs, now: time)
        site.players.reader?(
            "\(file.node.id) ledger: \(inputs.map(\.summary)) -> \(effects.map(\.summary))")
        inputs = []
        turnAt = machine.nextDeadline.map { now.advanced(by: .milliseconds($0 - time)) } ?? .never
        if turnAt <= now {
            site.players.expect(false, .rest, "a ledger has a deadline in the past")
            turnAt = .never
        }
        guard storage.head != head else {
            file.contents = storage.committed
            return effects
        }
        file.unfinished = storage.committed
        let isEarly = bug == .answeredBeforeCommit
        commit = (now.advanced(by: store.drawWriteTime()), isEarly ? [] : effects)
        return isEarly ? effects : []
    }

    private func advancePosts(to now: Instant) {
        for index in posts.indices.reversed() where posts[index].at <= now {
            var entry = posts[index].entry
            if let outcome = posts[index].outcome {
                posts.remove(at: index)
                handle(.delivered(key: entry.key, bug == .failureIgnored ? .accepted : outcome))
                continue
            }
            if bug == .timestampRenewed { entry.timestamp = site.players.wallClock }
            let (outcome, delay) = site.endpoint.receive(
                entry.body, id: entry.webhookID, from: file.node.index)
            (posts[index].outcome, posts[index].at) = (outcome, now.advanced(by: delay))
        }
    }
}

extension InjectedClusterBug {
    /// Injects bugs into the frames of a ledger.
    fileprivate func sending(_ effect: LedgerEffect) -> LedgerEffect {
        guard isOfSite, case .send(var batch, let link) = effect else { return effect }
        batch.frames = batch.frames.compactMap { frame in
            switch (self, frame) {
            case (.entryNotFound, .answer(let ticket, _)): .answer(ticket: ticket, nil)
            case (.ordersNotChecked, .check): nil
            default: frame
            }
        }
        return .send(batch, on: link)
    }
}
