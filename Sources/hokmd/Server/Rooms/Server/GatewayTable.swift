internal import Core
internal import DequeModule
internal import Link
internal import RoomMessages

/// The gateways that are connected to a server, with the frames that wait in both directions.
struct GatewayTable {
    enum Event {
        case frame(GatewayFrame, from: GatewayID, view: UInt64)
        case loss(of: GatewayID, on: NodeID?)
    }

    /// The node of each connected gateway.
    private var nodes: [GatewayID: NodeID] = [:]
    /// Whether the server has had a gateway, and has none now.
    private(set) var areAllLost = false
    /// The region of each member.
    var regions: [NodeID: String] = [:]
    /// `ServerRoster.balancers`.
    var balancers: [NodeID] = []
    /// The events that no turn has handled yet, in order.
    private var backlog: Deque<Event> = []
    /// Whether a `processBacklog` effect has yet to be carried out.
    private var isBacklogScheduled = false
    private var outgoing = OutgoingFrames<GatewayID, RoomFrame>()

    var sorted: [GatewayID] { nodes.keys.sorted { $0.rawValue < $1.rawValue } }

    func region(of gateway: GatewayID) -> String { nodes[gateway].flatMap { regions[$0] } ?? "" }

    func hasGateway(on node: NodeID) -> Bool { nodes.values.contains(node) }

    /// Whether users may be connected to a balancer that this server can't hear.
    var lacksBalancer: Bool { !Set(nodes.values).isSuperset(of: balancers) }

    mutating func add(_ gateway: GatewayID, on node: NodeID) {
        nodes[gateway] = node
        areAllLost = false
    }

    mutating func remove(_ gateway: GatewayID) {
        let node = nodes.removeValue(forKey: gateway)
        areAllLost = nodes.isEmpty
        backlog.append(.loss(of: gateway, on: node))
    }

    // MARK: From gateways

    var hasBacklog: Bool { !backlog.isEmpty }

    mutating func enqueue(_ frames: [GatewayFrame], from gateway: GatewayID, view: UInt64) {
        for frame in frames { backlog.append(.frame(frame, from: gateway, view: view)) }
    }

    mutating func popEvent() -> Event? { backlog.popFirst() }

    /// Requests a turn for new events, unless one is requested already.
    mutating func scheduleBacklog(effects: inout Deque<RoomServerEffect>) {
        guard !isBacklogScheduled else { return }
        isBacklogScheduled = true
        effects.append(.processBacklog(afterPause: false))
    }

    /// Requests another turn if the one that has just ended ran out of time.
    mutating func scheduleRestOfBacklog(effects: inout Deque<RoomServerEffect>) {
        isBacklogScheduled = hasBacklog
        if hasBacklog { effects.append(.processBacklog(afterPause: true)) }
    }

    // MARK: To gateways

    mutating func send(_ frame: RoomFrame, to gateway: GatewayID) {
        outgoing.append(frame, for: gateway)
    }

    mutating func send(_ answers: [LobbyEffect]) {
        for answer in answers { send(answer.frame, to: answer.gateway) }
    }

    /// Sends the frames of this turn, as one batch per gateway.
    mutating func flush(view: UInt64, effects: inout Deque<RoomServerEffect>) {
        for (gateway, frames) in outgoing.take() {
            let batch = FrameBatch(view: view, frames: frames)
            effects.append(.sendToGateway(batch, route(to: gateway)))
        }
    }

    private func route(to gateway: GatewayID) -> RoomServerEffect.GatewayRoute {
        guard nodes[gateway] != nil else { return .disconnected }
        return gateway.link.map { .link($0) } ?? .local(gateway)
    }
}

extension GatewayID {
    /// Gateways of this process have small numbers. Those on links get numbers from here on.
    private static let firstLinked = 1 << 32

    init(link: LinkID) { self.init(Self.firstLinked + Int(link.rawValue)) }

    /// The gateway's link; nil for a gateway of this process.
    var link: LinkID? {
        rawValue < Self.firstLinked ? nil : LinkID(UInt64(rawValue - Self.firstLinked))
    }
}
