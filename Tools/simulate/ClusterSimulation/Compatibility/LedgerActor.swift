internal import Core
internal import Delivery
internal import Game
internal import Gossip
internal import Link
internal import Simulation

/// Drives the product's `LedgerMachine` on a simulated node with a disk, and stands in for its
/// requests to the site. As on the product's thread, inputs wait while a commit runs.
final class LedgerActor {
    private struct Post {
        let entry: SiteEntry
        var at: Instant
        /// Nil while the request is on its way to the site.
        var outcome: DeliveryOutcome?
    }

    private var machine: LedgerMachine
    private let storage: MemoryLedger
    private let files: KeeperFiles
    private unowned let site: SimulatedSite
    private var inputs: [LedgerInput] = []
    private var commit: (endsAt: Instant, effects: [LedgerEffect])?
    private var posts: [Post] = []
    private var turnAt = Instant.never
    private var cluster: (view: UInt64, isKeeper: Bool)?

    init(on files: KeeperFiles, site: SimulatedSite) {
        (self.files, self.site) = (files, site)
        storage = MemoryLedger(identity: files.results.identity, contents: files.results.contents)
        machine = LedgerMachine(
            node: files.node.id, storage: storage, events: [.matchEnded, .matchStarted],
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
            files.finishCommit()
            (effects, self.commit) = (commit.effects, nil)
        }
        if commit == nil, !inputs.isEmpty || turnAt <= now { effects += turn(now) }
        for case .deliver(let entry) in effects {
            posts.append(Post(entry: entry, at: now.advanced(by: site.endpoint.drawDelay())))
        }
        return effects
    }

    private func turn(_ now: Instant) -> [LedgerEffect] {
        let (head, time) = (storage.head, site.players.now.milliseconds)
        let effects = machine.turn(inputs, now: time)
        site.players.reader?(
            "\(files.node.id) ledger: \(inputs.map(\.summary)) -> \(effects.map(\.summary))")
        inputs = []
        turnAt = machine.nextDeadline.map { now.advanced(by: .milliseconds($0 - time)) } ?? .never
        if turnAt <= now {
            site.players.expect(false, .rest, "a ledger has a deadline in the past")
            turnAt = .never
        }
        files.commit = (storage.identity, storage.committed)
        guard storage.head != head else {
            files.finishCommit()
            return effects
        }
        commit = (now.advanced(by: files.drawWriteTime()), effects)
        return []
    }

    private func advancePosts(to now: Instant) {
        for index in posts.indices.reversed() where posts[index].at <= now {
            let entry = posts[index].entry
            if let outcome = posts[index].outcome {
                posts.remove(at: index)
                handle(.delivered(key: entry.key, outcome))
                continue
            }
            let (outcome, delay) = site.endpoint.receive(
                entry.body, id: entry.webhookID, from: files.node.index)
            (posts[index].outcome, posts[index].at) = (outcome, now.advanced(by: delay))
        }
    }
}
