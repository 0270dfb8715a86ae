public import Core
public import Gossip
public import Link
public import Logging
public import NIOCore

/// Connects one event loop of a gateway to all servers: by a link to each server on another node,
/// and directly to the rooms of this process, if it has any. Used on that loop only.
public final class GatewayLinks: ServerPort {
    private let hub: LinkHub
    private let gossip: GossipService
    private let board: LoadBoard
    /// The ID of this node.
    public let own: NodeID
    private let local: InProcessServer?
    private let logger: Logger
    private var keyring: Keyring?
    private var subscription: ClusterSubscription?
    private weak var sessions: PlayerSessions?
    /// The servers to which this loop has an open link.
    private var up: Set<NodeID> = []
    /// Sends this node's load report to the scalers, unless another part of the node does.
    private var telling: RepeatedTask?
    private let tellsFigures: Bool

    /// - Parameter local: the rooms of this process, if it has any.
    public init(
        eventLoop: any EventLoop, identity: LinkIdentity, keyring: Keyring,
        gossip: GossipService, board: LoadBoard, local: InProcessServer?, logger: Logger
    ) throws(TLSError) {
        hub = try LinkHub(
            eventLoop: eventLoop, identity: identity, keyring: keyring,
            timeScale: gossip.timeScale, logger: logger)
        self.gossip = gossip
        self.board = board
        self.local = local
        self.logger = logger
        own = NodeID(name: identity.name)
        // A node that also runs rooms sends its report from there. Otherwise the node's first event
        // loop sends it.
        tellsFigures = local == nil && identity.loop == 1
        hub.onEvent = { [unowned self] in take($0) }
    }

    /// Starts to connect to the servers and to forward their frames to these sessions.
    public func start(_ sessions: PlayerSessions) {
        self.sessions = sessions
        if local != nil { sessions.linkUp(own) }
        let bound = NIOLoopBound(self, eventLoop: hub.eventLoop)
        subscription = gossip.subscribe(on: hub.eventLoop) { bound.value.take($0) }
        guard tellsFigures else { return }
        let interval = gossip.timeScale.amount(.seconds(1))
        telling = hub.eventLoop.scheduleRepeatedTask(
            initialDelay: interval, delay: interval
        ) { _ in bound.value.tellFigures() }
    }

    /// Sends this node's load report to one server, which forwards it to every scaler.
    private func tellFigures() {
        guard let server = up.min(), let figures = board.figures.own else { return }
        hub.send(.figures, figures.encode().span.bytes, to: server)
    }

    /// Closes all links in an orderly way.
    public func stop() -> EventLoopFuture<Void> {
        subscription?.cancel()
        telling?.cancel()
        return hub.stop()
    }

    public func send(_ frames: [GatewayFrame], to node: NodeID) {
        if node == own, let local { return local.send(frames, to: node) }
        for batch in FrameBatch.encode(frames, view: hub.view) {
            hub.send(.sessions, batch.span.bytes, to: node)
        }
    }

    private func take(_ update: ClusterUpdate) {
        let snapshot = update.snapshot
        if update.keyring != keyring { take(update.keyring) }
        hub.keepLinks(to: snapshot, except: local == nil ? nil : own)
        guard let view = snapshot.view, view.number > hub.view else { return }
        hub.view = view.number
        sessions?.install(view)
    }

    private func take(_ keyring: Keyring) {
        self.keyring = keyring
        hub.use(keyring)
        if let tokens = keyring.seatTokens { sessions?.use(tokens) }
    }

    private func take(_ event: LinkEvent) {
        hub.report(event, to: gossip)
        switch event {
        case .up(let link):
            up.insert(link.node)
            sessions?.linkUp(link.node)
        case .down(let link, _):
            up.remove(link.node)
            sessions?.linkDown(link.node)
        case .frame(let type, let payload, let link, let node):
            take(type, payload, on: link, from: node)
        }
    }

    private func take(
        _ type: FrameType, _ payload: ByteBuffer, on link: LinkID, from node: NodeID
    ) {
        do throws(WireError) {
            let bytes = payload.readableBytesSpan
            switch type {
            case .rooms:
                let batch = try FrameBatch<RoomFrame>(decoding: bytes)
                hub.learn(batch.view, at: node, by: gossip)
                sessions?.receive(batch.frames, from: node)
            case .load:
                let load = try ServerLoad(decoding: bytes)
                board.note(load, of: node)
                sessions?.load(node, load)
                gossip.heard(node)
            default: break
            }
        } catch {
            hub.closeMisbehavingLink(link, "\(error)")
        }
    }
}
