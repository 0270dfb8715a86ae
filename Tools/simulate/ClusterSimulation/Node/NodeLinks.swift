internal import Core
internal import Gossip
internal import Link
internal import Simulation

/// Connects the product's `LinkRegistry` to the simulated network, as `LinkHub` connects it to
/// sockets. It replaces only the transport: connecting, the exchange of hellos and their timeouts.
final class NodeLinks {
    /// An established connection.
    struct Route: Equatable {
        let id: WorldLinkID
        let node: NodeID
        let isDialled: Bool
        let purpose: LinkPurpose
        /// The instance number of the peer.
        let instance: UInt64
    }

    enum Event: Equatable {
        case up(Route)
        case down(Route)
        /// A frame. Its first byte is its type.
        case frame(Route, FrameType, [UInt8])
    }

    /// A node has one registry for each purpose, as the product has one `LinkHub` for each.
    private final class Hub {
        let purpose: LinkPurpose
        var registry: LinkRegistry
        var connections: [LinkID: Connection] = [:]
        var brokenLinks: [BrokenLink] = []
        var isStopped = false

        init(_ purpose: LinkPurpose, instance: UInt64) {
            self.purpose = purpose
            registry = LinkRegistry(instance: instance)
        }
    }

    private final class Connection {
        enum State {
            case connecting
            case awaitingHello(WorldLinkID)
            case up(Route)
        }

        unowned let hub: Hub
        let id: LinkID
        let node: NodeID
        let isDialled: Bool
        var state = State.connecting
        /// When the connection ends unless it has reached its next state.
        var deadline = Instant.never

        init(_ id: LinkID, of hub: Hub, to node: NodeID, isDialled: Bool) {
            self.id = id
            self.hub = hub
            self.node = node
            self.isDialled = isDialled
        }

        var socket: WorldLinkID? {
            switch state {
            case .connecting: nil
            case .awaitingHello(let socket): socket
            case .up(let route): route.id
            }
        }
    }

    private static let timing = LinkTiming()

    private let own: NodeID
    private let listeningHub: Hub
    private let diallingHubs: [Hub]
    /// The servers that the node's store links to, and what is needed to dial them.
    private var keptServers: [LinkPurpose: Set<NodeID>] = [:]
    private var members: [NodeID: Member] = [:]
    private var sockets: [WorldLinkID: Connection] = [:]
    /// The connections that are not established yet, oldest first.
    private var pending: [Connection] = []
    /// All established connections, in the order in which they were established.
    private(set) var routes: [Route] = []
    private(set) var effects: [ActorEffect] = []
    private(set) var events: [Event] = []
    private(set) var nextDeadline = Instant.never

    /// - Parameter purposes: the node dials every server once for each of these, but for a disk
    ///   only those of `keepLinks`.
    init(own: NodeID, instance: UInt64, purposes: [LinkPurpose]) {
        self.own = own
        diallingHubs = purposes.map { Hub($0, instance: instance) }
        listeningHub = diallingHubs.first { $0.purpose == .node } ?? Hub(.node, instance: instance)
    }

    private var hubs: [Hub] { [listeningHub] + diallingHubs.filter { $0 !== listeningHub } }

    /// The number of this node's newest view.
    var view: UInt64 {
        get { listeningHub.registry.view }
        set { for hub in hubs { hub.registry.view = newValue } }
    }

    /// The state of the connections that this node dialled, for the trace.
    var summary: [String] {
        routes.filter(\.isDialled).map { "\($0.node).\($0.purpose.rawValue) up" }
            + pending.filter(\.isDialled).map { "\($0.node).\($0.hub.purpose.rawValue) dialling" }
    }

    func takeEffects() -> [ActorEffect] {
        defer { effects = [] }
        return effects
    }

    func takeEvents() -> [Event] {
        defer { events = [] }
        return events
    }

    // MARK: Calls of the node

    func adoptNewerInstance(_ instance: UInt64, now: Instant, using generator: inout Randomness) {
        for hub in hubs {
            perform(hub.registry.adoptNewerInstance(instance), of: hub, now: now, using: &generator)
        }
    }

    func updateMember(_ member: Member, now: Instant, using generator: inout Randomness) {
        guard member.id != own else { return }
        members[member.id] = member
        for hub in diallingHubs {
            let isWanted =
                !hub.isStopped
                && (!hub.purpose.isOfDisk || keptServers[hub.purpose]?.contains(member.id) == true)
            let changes = hub.registry.updateMember(
                member.id, instance: member.incarnation.instance, status: member.status,
                modes: isWanted ? member.metadata.modes : [], address: member.address, now: now)
            perform(changes, of: hub, now: now, using: &generator)
        }
    }

    func keepLinks(
        _ purpose: LinkPurpose, to servers: Set<NodeID>, now: Instant,
        using generator: inout Randomness
    ) {
        let changed = servers.symmetricDifference(keptServers[purpose] ?? []).sorted()
        keptServers[purpose] = servers
        for member in changed.compactMap({ members[$0] }) {
            updateMember(member, now: now, using: &generator)
        }
    }

    func wake(now: Instant, using generator: inout Randomness) {
        guard nextDeadline <= now else { return }
        for connection in pending where connection.deadline <= now {
            end(connection, .noHello, now: now, using: &generator)
        }
        for hub in diallingHubs {
            perform(hub.registry.tick(now: now), of: hub, now: now, using: &generator)
        }
    }

    /// The established connection that this node dialled to another one for a purpose.
    func route(to node: NodeID, _ purpose: LinkPurpose) -> WorldLinkID? {
        guard let hub = diallingHubs.first(where: { $0.purpose == purpose }),
            let id = hub.registry.link(to: node)
        else { return nil }
        return hub.connections[id]?.socket
    }

    func send(_ type: FrameType, _ payload: [UInt8], on link: WorldLinkID) {
        guard case .up = sockets[link]?.state else { return }
        var frame: [UInt8] = []
        frame.reserveCapacity(1 + payload.count)
        frame.append(type.rawValue)
        frame.append(contentsOf: payload)
        effects.append(.send(link, frame))
    }

    func send(_ type: FrameType, _ batch: FrameBatch<some BatchedFrame>, on link: WorldLinkID) {
        for payload in FrameBatch.encode(batch.frames, view: batch.view) {
            send(type, payload, on: link)
        }
    }

    func closeMisbehavingLink(
        _ link: WorldLinkID, now: Instant, using generator: inout Randomness
    ) {
        guard let connection = sockets[link] else { return }
        end(connection, .malformed("refused by the node"), now: now, using: &generator)
    }

    // MARK: Events of the network

    func opened(_ link: WorldLinkID, with node: NodeID, isDialled: Bool, now: Instant) {
        guard let connection = isDialled ? oldestAttempt(to: node) : accept(from: node) else {
            return effects.append(.close(link))
        }
        sockets[link] = connection
        connection.state = .awaitingHello(link)
        let isPatient = connection.hub.registry.isPatient(with: connection.id)
        connection.deadline = now + (isPatient ? Self.timing.lenient : Self.timing).helloMax
        if isDialled { sendHello(of: connection.hub, on: link) }
        updateDeadline()
    }

    func openFailed(_ node: NodeID, now: Instant, using generator: inout Randomness) {
        guard let connection = oldestAttempt(to: node) else { return }
        end(connection, .unreachable("no answer"), now: now, using: &generator)
    }

    func closed(_ link: WorldLinkID, now: Instant, using generator: inout Randomness) {
        guard let connection = sockets.removeValue(forKey: link) else { return }
        end(connection, .lost, now: now, using: &generator)
    }

    func received(
        _ bytes: [UInt8], on link: WorldLinkID, now: Instant, using generator: inout Randomness
    ) {
        guard let type = bytes.first, let connection = sockets[link] else { return }
        if case .up(let route) = connection.state {
            return events.append(.frame(route, FrameType(rawValue: type), bytes))
        }
        guard let hello = SimulatedHello(bytes) else { return }
        let hub = connection.hub
        let remote = LinkEndpoint(
            node: connection.node, instance: hello.instance, purpose: hello.purpose)
        switch hub.registry.admission(of: remote, on: connection.id) {
        case .refused(let ending): end(connection, ending, now: now, using: &generator)
        case .admitted(let changes):
            perform(changes, of: hub, now: now, using: &generator)
            hub.registry.established(connection.id, with: remote, now: now)
            establish(connection, on: link, hello)
        }
    }

    // MARK: Connections

    private func perform(
        _ changes: [LinkRegistry.Effect], of hub: Hub, now: Instant,
        using generator: inout Randomness
    ) {
        for change in changes {
            switch change {
            case .dial(let id, let node, _):
                let connection = Connection(id, of: hub, to: node, isDialled: true)
                connection.deadline = now.advanced(
                    by: Self.timing.connectMax + Self.timing.handshakeMax)
                add(connection)
                effects.append(.open(node))
            case .close(let id, let ending):
                guard let connection = hub.connections[id] else { continue }
                end(connection, ending, now: now, using: &generator)
            // No view depends on the links of a scaler or a disk.
            case .report where hub.purpose == .scaler || hub.purpose.isOfDisk: break
            case .report(let links):
                hub.brokenLinks = links
                let lists = diallingHubs.map(\.brokenLinks)
                effects.append(.report(BrokenLink.merged(lists) { _ in false }))
            }
        }
        updateDeadline()
    }

    private func pass(_ hint: GossipHint?, of hub: Hub) {
        guard !hub.purpose.isOfDisk else { return }
        switch hint {
        case .alive(let node): effects.append(.confirmAlive(node))
        case .fetchView(let number, let node): effects.append(.newerView(number, at: node))
        case .probe(let node): effects.append(.probe(node))
        case nil: break
        }
    }

    /// The network's answer names only the node, so it counts for the oldest attempt.
    private func oldestAttempt(to node: NodeID) -> Connection? {
        pending.first { $0.node == node && $0.socket == nil }
    }

    private func accept(from node: NodeID) -> Connection? {
        guard !listeningHub.isStopped, let id = listeningHub.registry.accept() else { return nil }
        let connection = Connection(id, of: listeningHub, to: node, isDialled: false)
        add(connection)
        return connection
    }

    private func add(_ connection: Connection) {
        connection.hub.connections[connection.id] = connection
        pending.append(connection)
    }

    private func sendHello(of hub: Hub, on link: WorldLinkID) {
        let hello = SimulatedHello(
            purpose: hub.purpose, instance: hub.registry.instance, view: hub.registry.view)
        effects.append(.send(link, hello.bytes))
    }

    private func establish(_ connection: Connection, on link: WorldLinkID, _ hello: SimulatedHello)
    {
        let hub = connection.hub
        if !connection.isDialled { sendHello(of: hub, on: link) }
        let route = Route(
            id: link, node: connection.node, isDialled: connection.isDialled,
            purpose: connection.isDialled ? hub.purpose : hello.purpose, instance: hello.instance)
        connection.state = .up(route)
        pending.removeAll { $0 === connection }
        routes.append(route)
        events.append(.up(route))
        for hint in hub.registry.hintsAfterLinkUp(to: route.node, view: hello.view) {
            pass(hint, of: hub)
        }
        updateDeadline()
    }

    private func end(
        _ connection: Connection, _ ending: LinkEnding, now: Instant,
        using generator: inout Randomness
    ) {
        let hub = connection.hub
        hub.connections[connection.id] = nil
        hub.registry.ended(connection.id, ending, now: now, using: &generator)
        if let link = connection.socket, sockets.removeValue(forKey: link) != nil {
            effects.append(.close(link))
        }
        if case .up(let route) = connection.state {
            routes.removeAll { $0.id == route.id }
            events.append(.down(route))
            pass(hub.registry.probeAfterLinkLoss(to: route.node, ending), of: hub)
        } else {
            pending.removeAll { $0 === connection }
        }
        updateDeadline()
    }

    private func updateDeadline() {
        nextDeadline = pending.reduce(.never) { min($0, $1.deadline) }
        for hub in diallingHubs { nextDeadline = min(nextDeadline, hub.registry.deadline) }
    }
}
