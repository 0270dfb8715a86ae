import ClusterModel
import Core
import MemoryStore
import Testing
import TimeLiterals

@testable import StoreMessages
@testable import StoreReplication

/// Four nodes with disks behind one relay. Frames, disk jobs and views wait in one pool, from which
/// each step draws one. So they arrive in any order, and a node may be several views behind.
final class StoreStage {
    final class Node {
        let id: NodeID
        var instance: UInt64 = 0
        var machine: StoreNode!
        var worker: StoreDisk!
        let disk = MemoryStorage()
        var jobs: [DiskJob] = []
        var view: UInt64 = 0
        /// The node takes no step before this time.
        var asleepUntil: Instant = 0

        init(_ id: UInt64) { self.id = NodeID(rawValue: id) }
    }

    let nodes = (1...4).map(Node.init)
    var random: SplitMix64
    /// Whether frames are lost and repeated.
    var isLossy = false
    var siteAnswer = DeliveryOutcome.accepted
    private(set) var now: Instant = 0
    private(set) var view: View!
    /// The result of each match that a client or the site has seen.
    private(set) var seen: [String: UInt64] = [:]
    private(set) var delivered: Set<String> = []
    private var pool: [(node: Node, run: () -> Void)] = []
    private var checks: [(StoreReply) -> Void] = []
    private let relay = LinkID(1)

    init(seed: UInt64) {
        random = SplitMix64(seed: seed)
        for node in nodes {
            node.disk.logBytesMax = [0, 20_000, 1 << 20].randomElement(using: &random)!
            restart(node)
        }
        choose(nodes.prefix(3).map { .init(node: $0.id, instance: 1, state: .founding) })
    }

    /// Gossip has no record of these nodes.
    var unknown: [NodeID] = []
    /// Gossip has declared these nodes failed.
    var failed: [NodeID] = []
    /// Whether the nodes have a webhook, and those whose requests fail.
    var hasWebhooks = false
    var cutOffFromSite: [NodeID] = []
    /// Whether the voters leave the primary's requests undecided.
    var holdsRequests = false
    /// Nodes learn this with the next view.
    var seesMajority = true
    var servers: [View.Server] = []
    var isServing: Bool { nodes.contains { $0.machine.status.servingView != nil } }
    var replicas: [StoreView.Replica] { view.store!.replicas }
    func node(_ id: NodeID) -> Node { nodes[Int(id.rawValue) - 1] }
    func chance(_ oneIn: UInt64) -> Bool { random.next() % oneIn == 0 }

    func restart(_ node: Node) {
        (node.instance, node.jobs, node.view) = (node.instance + 1, [], 0)
        node.machine = StoreNode(
            ServerInstance(id: node.id, instance: node.instance), stamp: random.next())
        node.worker = StoreDisk(node.disk, events: [.matchEnded], cluster: "hokm")
        node.machine.linkUp(
            relay, to: ServerInstance(id: NodeID(rawValue: 9), instance: 1), now: now)
        node.machine.receive(
            FrameBatch(view: 0, frames: [.peers(nodes.map(\.id))]), on: relay, now: now)
        if view != nil { choose(replicas) }
    }

    func choose(
        _ replicas: [StoreView.Replica], floor: StoreView.Floor = .init(), minimum: Int? = nil
    ) {
        let renewed = replicas.map {
            node($0.node).instance == $0.instance
                ? $0 : .init(node: $0.node, instance: node($0.node).instance, state: .restarted)
        }
        var store = StoreView(replicas: renewed, minimum: minimum ?? view?.store?.minimum ?? 2)
        store.floor = max(floor, view?.store?.floor ?? .init())
        if view?.store?.hasHadTwoDisks == true { store.hasHadTwoDisks = true }
        let next = View(
            number: (view?.number ?? 0) + 1, lineage: GossipLimits.lineageMin, servers: servers,
            voters: Voters([]),
            store: store)
        view = next
        for node in nodes { learn(next, on: node) }
    }

    private func learn(_ next: View, on node: Node) {
        pool.append(
            (
                node,
                { [unowned self] in
                    guard next.number > node.view else { return }
                    guard !isLossy || chance(8) else { return learn(next, on: node) }
                    tell(next, to: node)
                }
            ))
    }

    /// Lets gossip name all nodes, without a new view.
    func introduceAll() {
        unknown = []
        for node in nodes { view.map { tell($0, to: node) } }
    }

    private func tell(_ view: View, to node: Node) {
        var roster = StoreRoster()
        var metadata = Metadata(modes: .balancer, state: .ready, disk: 1, lineage: view.lineage)
        metadata.deliversResults = hasWebhooks
        for each in nodes where !unknown.contains(each.id) {
            roster.update(
                each.id, instance: each.instance, failed.contains(each.id) ? .failed : .alive,
                metadata)
        }
        node.view = view.number
        node.machine.update(view: view, roster: roster, seesMajority: seesMajority, now: now)
    }

    /// Has each node that counts itself as the primary store a result of its own for the match.
    func post(_ key: String) {
        for node in nodes {
            let entry = SiteEntry.result(key, fingerprint: random.next(), bytes: 20_000)
            submit(.post(entry), on: node) { [unowned self] in if $0 == .done { see(entry) } }
        }
    }

    func lookUp(_ key: String) {
        for node in nodes {
            submit(.lookUp(key), on: node) { [unowned self, wasSeen = seen[key] != nil] reply in
                if case .entry(let entry?) = reply {
                    see(entry)
                } else {
                    #expect(!wasSeen, "\(key) is denied")
                }
            }
        }
    }

    func submit(
        _ command: StoreCommand, on node: Node, check: @escaping (StoreReply) -> Void
    ) {
        checks.append(check)
        node.machine.submit([(UInt64(checks.count - 1), command)], now: now)
    }

    private func see(_ entry: SiteEntry) {
        let former = seen.updateValue(entry.fingerprint, forKey: entry.key)
        #expect(former == nil || former == entry.fingerprint, "\(entry.key) has two results")
    }

    func run(for time: Duration) {
        let end = now + time
        while now < end {
            let ready = pool.indices.filter { pool[$0].node.asleepUntil <= now }
            now += ready.isEmpty ? 50 : 1
            if let index = ready.randomElement(using: &random) { pool.remove(at: index).run() }
            for node in nodes where node.asleepUntil <= now {
                if now.hasReached(node.machine.nextDeadline) { node.machine.advance(to: now) }
                while let effect = node.machine.popEffect() { perform(effect, of: node) }
            }
        }
    }

    private func perform(_ effect: StoreEffect, of own: Node) {
        switch effect {
        case .run(let job):
            own.jobs.append(job)
            pool.append(
                (
                    own,
                    { [unowned self] in
                        guard !own.jobs.isEmpty else { return }
                        own.machine.finished(
                            own.worker.run(own.jobs.removeFirst(), now: now, wallClock: 1_000),
                            now: now)
                    }
                ))
        case .send(let batch, _):
            for case .relayed(let peer, let bytes) in batch.frames where !(isLossy && chance(50)) {
                #expect(bytes.count <= SessionLimits.messageBytesMax)
                send(FrameBatch(view: 0, frames: [.relayed(peer: own.id, bytes)]), to: node(peer))
            }
        case .request(let request):
            pool.append(
                (
                    nodes.filter { $0.asleepUntil < .never }.randomElement(using: &random)!,
                    { [unowned self] in
                        if request.view == view.number, !holdsRequests {
                            choose(request.replicas, floor: request.floor, minimum: request.minimum)
                        }
                    }
                ))
        case .deliver(let entry):
            see(entry)
            let isCutOff = cutOffFromSite.contains(own.id)
            let answer = isCutOff ? .failed(reason: "no route", retryAfter: nil) : siteAnswer
            if answer == .accepted { delivered.insert(entry.key) }
            own.machine.delivered(entry.key, answer, now: now)
        case .answered(let number, let reply): reply.map(checks[Int(number)])
        case .link, .fetchView: break
        }
    }

    private func send(_ batch: FrameBatch<StoreFrame>, to node: Node) {
        pool.append(
            (
                node,
                { [unowned self] in
                    node.machine.receive(batch, on: relay, now: now)
                    if isLossy, chance(5) { send(batch, to: node) }
                }
            ))
    }
}

extension SiteEntry {
    static func result(_ key: String, fingerprint: UInt64 = 1, digest: UInt64 = 1, bytes: Int = 100)
        -> SiteEntry
    {
        SiteEntry(
            key: key, event: .matchEnded, webhookID: "msg_\(key)", room: nil, digest: digest,
            fingerprint: fingerprint, time: 1, ref: [], data: Array(repeating: 0x31, count: bytes))
    }
}
