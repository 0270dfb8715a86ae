import Core
import Testing

@testable import Gossip

/// A cluster with a store, on a `ViewCluster` whose messages and writes take no time.
///
/// Nodes 0 to 4 are the voters, in the order in which they propose. Nodes 5 to 8 have no vote.
final class StoreNodes {
    var members: [Member]
    var effects = [[ViewEffect]](repeating: [], count: 9)
    var network = ViewCluster([])

    /// - Parameters:
    ///   - replicas: nil lets the nodes found their cluster.
    ///   - phase: nil for a view without a store.
    init(
        replicas: [Int]? = [5, 6, 7], state: StoreView.Replica.State = .current,
        phase: StorePhase? = .inUse,
        configure: (Int, inout Metadata) -> Void = { _, _ in }
    ) {
        let names = (0..<9).map { "n\($0)" }.sorted { NodeID(name: $0) < NodeID(name: $1) }
        members = names.enumerated().map { index, name in
            var metadata = Metadata(modes: .all, state: .ready, capacity: 1, disk: 1)
            configure(index, &metadata)
            return Member(
                name: name, address: Network.address(1), incarnation: Incarnation(instance: 5),
                metadata: metadata)
        }
        let view = replicas.map { replicas in
            var store = StoreView(replicas: list(replicas, state), minimum: 2)
            store.phase = phase ?? .inUse
            return View(
                number: 9, lineage: 1 << 40, servers: members.map { .init(id: $0.id, instance: 5) },
                voters: Voters(members[..<5].map { VoterID(node: $0.id, disk: $0.metadata.disk) }),
                store: phase == nil ? nil : store)
        }
        network = ViewCluster(
            members.map {
                (.init(id: $0.id, founders: 9), Promises(disk: $0.metadata.disk, view: view))
            })
        network.observe = { [unowned self] in effects[$1].append($0) }
        for index in running { handle(.start, at: index) }
        change(running) { _ in }
        pass(.seconds(4))
    }

    var view: View { network.view(at: 0)! }
    var store: StoreView { view.store! }
    var replicas: [Int] { store.replicas.map { index(of: $0.node) } }
    var states: [StoreView.Replica.State] { store.replicas.map(\.state) }
    var departed: [Int] { store.departed.map { index(of: $0.node) } }
    private var running: [Int] { members.indices.filter { members[$0].status.isPresent } }

    func ids(_ indices: [Int]) -> [NodeID] { indices.map { members[$0].id } }
    private func index(of id: NodeID) -> Int { members.firstIndex { $0.id == id }! }

    func list(_ indices: [Int], _ state: StoreView.Replica.State = .current) -> [StoreView.Replica]
    {
        ids(indices).map { .init(node: $0, instance: 5, state: state) }
    }

    func change(_ subjects: [Int], _ body: (inout Member) -> Void) {
        for subject in subjects {
            body(&members[subject])
            network.setUp(members[subject].status.isPresent, at: subject)
        }
        let now = network.now
        network.submit(
            subjects.flatMap { subject in
                running.map { (.member(members[subject], receivedAt: now), $0) }
            })
    }

    func fail(_ subjects: [Int], as status: MemberStatus = .failed) {
        change(subjects) { $0.status = status }
        pass(.seconds(1))
    }

    func restart(_ subjects: [Int], instance: UInt64 = 6) {
        change(subjects) { ($0.status, $0.incarnation) = (.alive, Incarnation(instance: instance)) }
        pass(.seconds(1))
    }

    func request(
        _ indices: [Int], minimum: Int = 2, floor: StoreView.Floor = .init(),
        at index: Int = 5
    ) {
        var request = ReplicaRequest(view: view.number, replicas: list(indices), minimum: minimum)
        request.floor = floor
        handle(.replicas(request), at: index)
    }

    func recover(_ lost: [Int], at index: Int = 8) -> RecoveryRefusal? {
        effects[index] = []
        handle(.recover(lost: Set(ids(lost))), at: index)
        pass(.seconds(4))
        for case .recovery(let result) in effects[index] {
            if case .failure(let refusal) = result { return refusal }
            return nil
        }
        Issue.record("the recovery has no result")
        return nil
    }

    func pass(_ time: Duration) { network.run(for: time) }

    func handle(_ event: ViewEvent, at index: Int) { network.submit([(event, index)]) }
}
