internal import ClusterConfiguration
internal import Core
internal import Gossip

/// The machine on which a simulated node runs: its files and its stored configuration outlast the node.
final class ConfigurationHost {
    let name: String
    let role: NodeRole
    var files: SimulatedFiles
    /// What the state directory has; nil without one.
    var stored: StoredConfiguration?
    var isDiskFull = false
    /// The disk id with which the node has last started.
    var disk: UInt64
    var backup: (files: SimulatedFiles, stored: StoredConfiguration?)?
    /// The running instance; nil before the first start.
    var actor: ConfigurationActor?
    /// The commands that wait for the node.
    var commands: [ConfigurationCommand] = []
    /// The commands that the node has got and has not answered.
    var openCommands = 0

    init(name: String, role: NodeRole, files: SimulatedFiles, disk: UInt64) {
        self.name = name
        self.role = role
        self.files = files
        self.disk = disk
    }

    /// The machine has another disk, or has lost its own.
    func restore(bug: InjectedConfigurationBug) {
        files = backup?.files ?? files
        if bug != .restoreEdits { stored = backup?.stored }
    }
}

/// Does for the product's `ConfigurationMachine` what `ConfigurationService` does in a real node.
final class ConfigurationActor: SimulatedActor, @unchecked Sendable {  // One thread runs a world.
    private unowned let host: ConfigurationHost
    private unowned let oracle: ConfigurationOracle
    private let bug: InjectedConfigurationBug
    private(set) var machine: ConfigurationMachine?
    private var members: [NodeID: ClusterMember] = [:]
    private var own: ClusterMember?
    private var view: View?
    private var seesMajority = false
    private var cluster = Surroundings()
    private var read: SimulatedFiles = [:]
    private var write: (record: StoredConfiguration, at: Instant)?

    init(_ host: ConfigurationHost, oracle: ConfigurationOracle, bug: InjectedConfigurationBug) {
        self.host = host
        self.oracle = oracle
        self.bug = bug
    }

    var nextDeadline: Instant { min(machine?.nextDeadline ?? .never, write?.at ?? .never) }

    var isServing: Bool { machine?.status.mayServe == true || bug == .servesEarly && view != nil }

    private var role: NodeRole {
        guard bug == .allSecrets, host.role.isFurther else { return host.role }
        return NodeRole(modes: host.role.modes, hasDisk: true, facesPlayers: true, isFurther: true)
    }

    /// The files as the node reads them now.
    private var files: SimulatedFiles {
        let isNew = host.stored == nil || !host.role.hasDisk
        let hides = bug == .joinerEdits && isNew && machine?.status.mayServe != true && read.isEmpty
        return hides ? [:] : host.files
    }

    func handle(_ input: ActorInput, now: Instant, using generator: inout Randomness)
        -> [ActorEffect]
    {
        var events: [ConfigurationEvent] = []
        if machine != nil, files != read {
            read = files
            events.append(.files(LocalFiles(read, role: role, bug: bug)))
        }
        events += receive(input, now: now)
        if let own {
            let known = members.values.sorted { $0.name < $1.name }
            let new = Surroundings(own: own, members: known, view: view, seesMajority: seesMajority)
            if exchange(&cluster, with: new) != new { events.append(.cluster(new)) }
        }
        if case .wake = input {
            host.openCommands += host.commands.count
            events += exchange(&host.commands, with: []).map { .command($0) }
        }
        var effects: [ActorEffect] = []
        for event in events {
            for effect in machine?.handle(event, now: now, using: &generator) ?? [] {
                effects += carryOut(effect, now: now, using: &generator)
            }
        }
        if !events.isEmpty { oracle.observe(host) }
        return effects
    }

    private func receive(_ input: ActorInput, now: Instant) -> [ConfigurationEvent] {
        switch input {
        case .start(let member):
            own = ClusterMember(member)
            read = files
            machine = ConfigurationMachine(
                name: host.name, role: role, rules: SimulatedRules(acceptsAll: bug == .unchecked),
                stored: host.stored ?? StoredConfiguration(),
                files: LocalFiles(read, role: role, bug: bug), now: now)
        case .wake:
            guard let finished = write, finished.at <= now else { return [.tick] }
            write = nil
            return [.stored(isDone: finish(finished.record))]
        case .view(let new): view = new
        case .member(let member):
            members[member.id] = ClusterMember(member)
            if member.id == own?.id { own = ClusterMember(member) }
        case .reachability(let sees, _): seesMajority = sees
        case .direct(let bytes, let source):
            let message = try? ConfigurationMessage(decoding: bytes.span.bytes)
            return message.map { [.message($0, from: source)] } ?? []
        case .stop, .ended, .keyring, .joined, .opened, .openFailed, .frame, .closed, .socket: break
        }
        return []
    }

    private func finish(_ record: StoredConfiguration) -> Bool {
        guard !host.isDiskFull || !host.role.hasDisk else { return bug == .unstoredDraft }
        if host.role.hasDisk { host.stored = record }
        if let own { oracle.recordWrite(of: record, by: own.id) }
        return true
    }

    private func carryOut(
        _ effect: ConfigurationEffect, now: Instant, using generator: inout Randomness
    )
        -> [ActorEffect]
    {
        switch effect {
        case .send(let message, let target):
            if case .offer(let stamp) = message { oracle.checkDraft(stamp, of: host) }
            return [.direct(message.encode(), to: target)]
        case .store(let record):
            write = (record, now + generator.duration(in: .microseconds(200)...(.milliseconds(20))))
            return []
        case .request(let request):
            oracle.checkRequest(request, of: host, in: view)
            return [.requestConfiguration(request)]
        case .announce(let revision): return [.configurationRevision(revision)]
        case .answer:
            host.openCommands -= 1
            return []
        }
    }
}
