import Core
import Testing

@testable import Gossip

/// Runs view machines on virtual time. Messages are lost, repeated and reordered, and nodes crash,
/// with or without the loss of their disks. It records the document that each view number has, and
/// reports a fault if a node gets another one.
struct ViewCluster {
    /// A bug that a test injects to prove that the checks find it.
    enum Mistake { case none, promiseNotWrittenDown }

    /// A class, because a debug build copies a value of this size on every access.
    private final class Node {
        var machine: ViewMachine
        var disk: Promises
        /// The microsecond in which the instance started, as in the product.
        var instance: UInt64 = 1_000_000
        var isUp = true
        var highest: UInt64 = 0

        init(machine: ViewMachine, disk: Promises) {
            self.machine = machine
            self.disk = disk
        }
    }

    private struct Delivery {
        var at: Instant
        var to: Int
        var event: ViewEvent
        var targetInstance: UInt64?
    }

    var now = Instant.origin
    private var nodes: [Node] = []
    private let ids: [NodeID]
    private var deliveries: [Delivery] = []
    var random: Randomness
    /// Nil if messages and writes take no time, and no message is repeated or lost by chance.
    var delayMax: Duration? = .milliseconds(80)
    var lossPercent = 10
    var isLost: (_ from: Int, _ to: Int) -> Bool = { _, _ in false }
    var hungDisks: Set<Int> = []
    /// Called with each effect, and the node that has it.
    var observe: (ViewEffect, Int) -> Void = { _, _ in }
    let mistake: Mistake
    /// The first document seen of each number.
    private(set) var documents: [UInt64: View] = [:]
    private(set) var faults: [String] = []

    static func id(_ index: Int) -> NodeID { NodeID(name: "v\(index)") }

    init(count: Int, seed: UInt64, mistake: Mistake = .none) {
        random = Randomness(seed: seed)
        self.mistake = mistake
        ids = (0..<count).map(Self.id)
        for index in 0..<count {
            let disk = Promises(disk: UInt64(index + 1))
            nodes.append(
                Node(machine: Self.machine(index, count / 2 + 1, disk, now), disk: disk))
        }
        for index in 0..<count { begin(index) }
    }

    /// Nodes on a perfect network. The caller starts them, and tells them of each other.
    init(_ machines: [(configuration: ViewMachine.Configuration, stored: Promises)]) {
        random = Randomness(seed: 1)
        mistake = .none
        delayMax = nil
        ids = machines.map(\.configuration.id)
        nodes = machines.map {
            Node(machine: ViewMachine($0, stored: $1, now: .origin), disk: $1)
        }
    }

    func view(at index: Int) -> View? { nodes[index].machine.view }
    func setUp(_ isUp: Bool, at index: Int) { nodes[index].isUp = isUp }

    var numbers: [UInt64] { nodes.map { $0.machine.number } }
    var upNumbers: [UInt64] { nodes.filter(\.isUp).map { $0.machine.number } }

    private static func machine(
        _ index: Int, _ founders: Int, _ stored: Promises, _ now: Instant
    ) -> ViewMachine {
        ViewMachine(
            ViewMachine.Configuration(id: id(index), founders: founders), stored: stored,
            now: now)
    }

    private func member(_ index: Int) -> Member {
        let node = nodes[index]
        return Member(
            name: "v\(index)", address: Address(ipv4: UInt32(index + 1), port: 1),
            incarnation: Incarnation(instance: node.instance),
            status: node.isUp ? .alive : .failed,
            metadata: Metadata(modes: .all, state: .ready, capacity: 1, disk: node.disk.disk))
    }

    private mutating func begin(_ index: Int) {
        handle(.start, at: index)
        for other in nodes.indices {
            handle(.member(member(other), receivedAt: now), at: index)
            if other != index, nodes[other].isUp {
                handle(.member(member(index), receivedAt: now), at: other)
            }
        }
    }

    /// Spreads a change of a node's metadata.
    mutating func announce(at index: Int, _ change: (inout Metadata) -> Void) {
        var record = member(index)
        change(&record.metadata)
        submit(nodes.indices.map { (.member(record, receivedAt: now), $0) })
    }

    mutating func crash(_ index: Int) {
        guard nodes[index].isUp else { return }
        nodes[index].isUp = false
        for other in nodes.indices where nodes[other].isUp {
            handle(.member(member(index), receivedAt: now), at: other)
        }
    }

    /// Ends a process. Its host refuses connections, which the other nodes notice one by one within
    /// `spread`.
    mutating func kill(_ index: Int, noticedWithin spread: Duration) {
        nodes[index].isUp = false
        let dead = member(index)
        for other in nodes.indices where nodes[other].isUp {
            let at = now.advanced(by: random.duration(in: .zero...spread))
            let targetInstance = nodes[other].instance
            for event in [ViewEvent.member(dead, receivedAt: now), .refused(dead.id)] {
                deliveries.append(
                    Delivery(at: at, to: other, event: event, targetInstance: targetInstance))
            }
        }
    }

    /// The servers of the newest view.
    var servers: Set<NodeID> {
        let newest = documents.values.max { $0.number < $1.number }
        return Set(newest?.servers.map(\.id) ?? [])
    }

    mutating func restart(_ index: Int, losesDisk: Bool) {
        guard !nodes[index].isUp else { return }
        nodes[index].isUp = true
        nodes[index].instance =
            1_000_001 + UInt64(Instant.origin.duration(to: now) / .microseconds(1))
        if losesDisk {
            nodes[index].disk = Promises(disk: random.next() | 1)
            nodes[index].highest = 0
        }
        let founders = nodes.count / 2 + 1
        // A node that comes back without its disk joins the cluster. It must not found a new one.
        nodes[index].machine = Self.machine(
            index, losesDisk ? 0 : founders, nodes[index].disk, now)
        begin(index)
    }

    /// Includes what is due at the end of the time.
    mutating func run(for duration: Duration) {
        let end = now.advanced(by: duration)
        while true {
            var next = Instant.never
            for node in nodes where node.isUp { next = min(next, node.machine.nextDeadline) }
            for delivery in deliveries { next = min(next, delivery.at) }
            now = max(now, min(next, end))
            guard next <= end else { return }
            deliverDue()
            for index in nodes.indices where nodes[index].isUp {
                if nodes[index].machine.nextDeadline <= now { submit([(.tick, index)]) }
            }
        }
    }

    /// Hands events to nodes, and then delivers all that takes no time.
    mutating func submit(_ events: [(event: ViewEvent, index: Int)]) {
        for (event, index) in events { handle(event, at: index) }
        while deliveries.contains(where: { $0.at <= now }) { deliverDue() }
    }

    private mutating func deliverDue() {
        let due = deliveries.filter { $0.at <= now }
        deliveries.removeAll { $0.at <= now }
        for delivery in due where nodes[delivery.to].isUp {
            let instance = nodes[delivery.to].instance
            guard delivery.targetInstance == nil || delivery.targetInstance == instance else {
                continue
            }
            handle(delivery.event, at: delivery.to)
        }
    }

    private mutating func handle(_ event: ViewEvent, at index: Int) {
        for effect in nodes[index].machine.handle(event, now: now, using: &random) {
            observe(effect, index)
            switch effect {
            case .persist(let promises, let token):
                guard !hungDisks.contains(index) else { continue }
                if mistake != .promiseNotWrittenDown || promises.view != nodes[index].disk.view {
                    nodes[index].disk = promises
                }
                schedule(.persisted(token: token), to: index, targetInstance: nodes[index].instance)
            case .send(let message, let target):
                guard let other = ids.firstIndex(of: target), !isLost(index, other) else {
                    continue
                }
                guard delayMax != nil else {
                    let bytes = message.encode()
                    let received = try! ViewMessage(decoding: bytes.span.bytes)
                    schedule(.message(received, from: ids[index]), to: other, targetInstance: nil)
                    continue
                }
                for _ in 0..<Int.random(in: 1...2, using: &random)
                where Int.random(in: 0..<100, using: &random) >= lossPercent {
                    schedule(
                        .message(message, from: ids[index]), to: other, targetInstance: nil)
                }
            case .install(let view): check(view, at: index)
            case .majority, .foreign, .opposed, .adoptNewerInstance, .votingDisabled, .offer,
                .voteSettled,
                .refounded, .recovery, .recovered, .shutOut, .diskPace:
                break
            }
        }
    }

    private mutating func schedule(_ event: ViewEvent, to index: Int, targetInstance: UInt64?) {
        let delay = delayMax.map { random.duration(in: .microseconds(50)...$0) } ?? .zero
        deliveries.append(
            Delivery(
                at: now.advanced(by: delay), to: index, event: event, targetInstance: targetInstance
            ))
    }

    /// Checks invariant V1: one document per view number, and a node's view number never decreases.
    private mutating func check(_ view: View, at index: Int) {
        if let known = documents[view.number], known != view {
            faults.append("two documents have the number \(view.number)")
        }
        documents[view.number] = documents[view.number] ?? view
        if view.number < nodes[index].highest { faults.append("node \(index) went back") }
        nodes[index].highest = view.number
    }
}
