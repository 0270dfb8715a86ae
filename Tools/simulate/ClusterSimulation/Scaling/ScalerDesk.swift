internal import Core
internal import Gossip
internal import Link
internal import Policy
internal import Scaler
internal import Simulation

/// Runs one instance of a simulated scaler. It uses the product's `ScalerMachine`, and replaces
/// `ScalerLoop`, which runs it in the product.
final class ScalerDesk {
    /// A task for the node that the scaler runs on.
    enum Order {
        case say([UInt8])
        case drain(NodeID, instance: UInt64)
        case noteEnded(Set<NodeID>)
    }

    /// An answer of the audit log or the provisioner.
    enum Answer {
        case audited(ScalerAction.ID, Bool)
        case answer(ScalerAction.ID, ScalerAction.Answer)
        case listed([ListedInstance], request: UInt64)
        case listFailed(request: UInt64)
    }

    let index: Int
    let id: NodeID
    let name: String
    private(set) var machine: ScalerMachine
    /// Unowned, since the cloud has a strong reference to its desks.
    private unowned let cloud: Cloud
    /// The members that gossip knows.
    private var members: [NodeID: Gossip.Member] = [:]
    private var view: View?
    private var seesMajority = false
    private var isIsolated = false
    private var rooms: [NodeID: (count: Int, at: Instant)] = [:]
    /// Answers to pass to the machine in its next turn.
    var answers: [Answer] = []
    private(set) var audited: Set<ScalerAction.ID> = []
    private(set) var performed: Set<ScalerAction.ID> = []
    /// Since when this scaler has been active without interruption, in the simulator's time.
    private(set) var actingSince: Instant?

    /// The machine's time, from the clock of the node.
    private static func moment(_ now: Instant) -> Moment {
        Moment(milliseconds: 1_700_000_000_000 + now.nanoseconds / 1_000_000)
    }

    init(
        index: Int, id: NodeID, name: String, cloud: Cloud, restoring state: ScalerState?,
        now: Instant
    ) {
        self.index = index
        self.id = id
        self.name = name
        self.cloud = cloud
        machine = ScalerMachine(cloud.policy, settings: cloud.settings, at: Self.moment(now))
        if let state { machine.restore(state) }
    }

    // MARK: Inputs

    func note(_ member: Gossip.Member) { members[member.id] = member }
    func note(_ view: View) { self.view = view }

    func note(seesMajority: Bool, isIsolated: Bool) {
        (self.seesMajority, self.isIsolated) = (seesMajority, isIsolated)
    }

    func note(_ load: ServerLoad, of node: NodeID, now: Instant) {
        rooms[node] = (load.rooms, now)
    }

    func note(_ figures: NodeFigures, now: Instant) {
        var values: [Metric: Double] = [:]
        for (number, value) in figures.values {
            if let figure = Metric(rawValue: number) { values[figure] = value }
        }
        machine.receive(values, from: figures.node, at: Self.moment(now))
    }

    func note(_ word: ScalerMessage, now: Instant) {
        guard word.scaler != id, cloud.bug != .everyScalerActs else { return }
        guard let state = ScalerState(decoding: word.bytes) else {
            return cloud.oracle.expect(false, "a state that nobody understands")
        }
        machine.noteShared(state, from: word.scaler)
    }

    /// The state of the cluster as this node sees it.
    private func picture(_ now: Instant) -> ClusterState {
        let own = ClusterState.Scaler(id: id, name: name)
        let isGoing = members[id]?.metadata.state == .draining
        let sorted = members.values.sorted { $0.id < $1.id }
        let scalers = sorted.filter { member in
            member.status.isPresent && member.metadata.modes.contains(.scaler)
                && member.metadata.state != .draining
        }
        let picture = ClusterState(
            own: own, seesMajority: seesMajority && !isIsolated && !isGoing,
            scalers: scalers.map { ClusterState.Scaler(id: $0.id, name: $0.name) },
            servers: sorted.filter { $0.metadata.modes.contains(.server) }.map { server($0, now) },
            missing: missing)
        return cloud.bug.changed(picture)
    }

    private var missing: Set<NodeID> {
        view?.nodes.filter { !(members[$0]?.status.isPresent ?? false) } ?? []
    }

    private func server(_ member: Gossip.Member, _ now: Instant) -> ClusterState.Server {
        let load = rooms[member.id].flatMap { load in
            load.at.duration(to: now) <= ClusterState.loadAgeMax ? load.count : nil
        }
        var server = ClusterState.Server(
            name: member.name, version: member.metadata.version, status: member.status,
            isDraining: member.metadata.state == .draining,
            instance: member.incarnation.instance, named: view?.server(member.id), rooms: load)
        // So that the policy's limits apply to launched servers only.
        server.isCombined = true
        return server
    }

    // MARK: Turns

    func turn(now: Instant) -> [Order] {
        guard !cloud.isClosed else { return [] }
        machine.note(picture(now))
        for answer in answers {
            switch answer {
            case .audited(let id, let isWritten): machine.noteAudited(id, isWritten)
            case .answer(let id, let answer): machine.noteAnswer(to: id, answer)
            case .listed(let instances, let request):
                machine.noteListed(instances, request: request)
            case .listFailed(let request): machine.noteListFailed("no luck", request: request)
            }
        }
        answers = []
        let effects = machine.advance(to: Self.moment(now))
        if !machine.isActing { actingSince = nil }
        if machine.isActing, actingSince == nil { actingSince = cloud.now }
        return effects.compactMap { carryOut($0) }
    }

    private func carryOut(_ effect: ScalerEffect) -> Order? {
        switch effect {
        case .audit(let action):
            let isWritten = cloud.isAuditWritable
            if isWritten { audited.insert(action.id) }
            cloud.oracle.noteAudit(action, by: self)
            answers.append(.audited(action.id, isWritten))
        case .perform(let action): return perform(cloud.bug.changed(action))
        case .list(let request): cloud.list(request, for: self)
        case .share(let state):
            cloud.keep(state, of: index)
            return .say(state.encode())
        case .ended(let ids): return .noteEnded(ids)
        case .record(let decision): cloud.oracle.note(decision, by: self)
        case .conclude, .weigh, .keep, .alarm, .release, .forget: break
        }
        return nil
    }

    private func perform(_ action: ScalerAction) -> Order? {
        cloud.oracle.note(action, by: self, in: cloud)
        performed.insert(action.id)
        guard action.id.kind == .drain else {
            cloud.ask(action, for: self)
            return nil
        }
        answers.append(.answer(action.id, .accepted()))
        let target = NodeID(name: action.id.subject)
        return members[target].map { .drain(target, instance: $0.incarnation.instance) }
    }
}
