internal import Core
internal import Gossip
internal import Link
internal import Policy
internal import Rooms
internal import Scaler
internal import Simulation

/// Simulates the scaling part of a node. A server sends its load to all scalers that are connected
/// to it, and forwards the messages of each scaler to the others. A scaler connects to all servers
/// and passes their frames to its `SimulatedScaler`.
final class ScalingActor: SimulatedActor, @unchecked Sendable {  // One thread runs a world.
    let index: Int
    let node: NodeActor
    private let cloud: Cloud
    private(set) var scaler: SimulatedScaler?
    private var own = NodeID(rawValue: 0)
    private var name = ""
    private var instance: UInt64 = 0
    private var isDraining = false
    private var links = NodeLinks(own: NodeID(rawValue: 0), instance: 0, purposes: [])
    private var effects: [ActorEffect] = []
    private var reportAt = Instant.never
    private var pollAt = Instant.never

    private static let reportInterval = Duration.seconds(1)
    private static let pollInterval = Duration.milliseconds(250)

    init(index: Int, node: NodeActor, cloud: Cloud) {
        self.index = index
        self.node = node
        self.cloud = cloud
    }

    var nextDeadline: Instant { min(links.nextDeadline, reportAt, pollAt) }

    func handle(
        _ input: ActorInput, now: Instant, using generator: inout Randomness
    ) -> [ActorEffect] {
        switch input {
        case .start(let member): start(member, now: now)
        case .wake: links.wake(now: now, using: &generator)
        case .view(let view): links.view = view.number
        case .member(let member):
            if member.id == own {
                isDraining = member.metadata.state == .draining
                links.adoptNewerInstance(member.incarnation.instance, now: now, using: &generator)
            } else {
                links.updateMember(member, now: now, using: &generator)
            }
        case .opened(let link, let node, let isDialled):
            links.opened(link, with: node, isDialled: isDialled, now: now)
        case .openFailed(let node, _): links.openFailed(node, now: now, using: &generator)
        case .frame(let link, let bytes):
            links.received(bytes, on: link, now: now, using: &generator)
        case .closed(let link): links.closed(link, now: now, using: &generator)
        case .keyring, .joined, .reachability, .socket, .stop, .ended, .direct: break
        }
        scaler?.observe(input, now: now)
        handleLinkEvents(now)
        if reportAt <= now { sendReports(now) }
        if pollAt <= now, let scaler {
            pollAt = now.advanced(by: Self.pollInterval)
            effects += scaler.poll(now: now)
        }
        effects += links.takeEffects()
        defer { effects = [] }
        return effects
    }

    private func start(_ member: Gossip.Member, now: Instant) {
        own = member.id
        name = member.name
        instance = member.incarnation.instance
        let isServer = member.metadata.modes.contains(.server)
        let isScaler = member.metadata.modes.contains(.scaler)
        links = NodeLinks(own: own, instance: instance, purposes: isScaler ? [.scaler] : [])
        if isServer { reportAt = now }
        guard isScaler else { return }
        let scaler = SimulatedScaler(
            index: index, own: member, links: links, cloud: cloud, now: now)
        cloud.register(scaler)
        self.scaler = scaler
        pollAt = now
    }

    // MARK: Reports of a server

    private func sendReports(_ now: Instant) {
        reportAt = now.advanced(by: Self.reportInterval)
        let load = NodeReport.Load(
            players: 0, capacity: Cloud.serverCapacity,
            rooms: node.rooms.map(\.manager.roomCount) ?? 0
        )
        let report = NodeReport(
            node: name, instance: instance,
            values: [Policy.Metric.players.rawValue: cloud.share(isDraining: isDraining)],
            status: NodeReport.Status(connections: 0, memoryBytes: 0))
        scaler?.storeOwnLoad(load, now: now)
        passToScaler(.ownReport(report), now)
        for link in links.routes where !link.isDialled {
            links.send(.load, load.encode(), on: link.id)
            links.send(.nodeReport, report.encode(), on: link.id)
        }
    }

    /// Forwards a scaler's message to all connected scalers except its sender.
    private func forward(_ message: ScalerMessage) {
        for link in links.routes where !link.isDialled && link.node != message.scaler {
            links.send(.scaler, message.encode(), on: link.id)
        }
    }

    // MARK: Links

    private func handleLinkEvents(_ now: Instant) {
        for event in links.takeEvents() {
            switch event {
            case .up(let link): if link.isDialled { passToScaler(.linkUp(link.node), now) }
            case .down(let link): if link.isDialled { passToScaler(.linkDown(link.node), now) }
            case .frame(let link, let type, let frame):
                do throws(WireError) {
                    let payload = frame.span.bytes.extracting(1...)
                    guard let event = try ScalerNode.Event(type, payload, from: link.node) else {
                        continue
                    }
                    passToScaler(event, now)
                    if !link.isDialled, case .sharedState(let message) = event { forward(message) }
                } catch {
                    cloud.oracle.expect(false, "a frame can't be decoded: \(error)")
                }
            }
        }
    }

    private func passToScaler(_ event: ScalerNode.Event, _ now: Instant) {
        if let scaler { effects += scaler.handle(event, now: now) }
    }
}
