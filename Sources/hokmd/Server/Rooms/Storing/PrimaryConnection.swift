internal import Core
internal import DequeModule
internal import Link
internal import StoreMessages

struct StoreSessionID: Equatable {
    let link: LinkID
    let view: UInt64
}

/// A server's links from the nodes with disks. It sends commands to the primary among them, and
/// relays what these nodes send each other.
///
/// A *session* is the time in which one link leads to the primary of one view. Commands that it
/// leaves unanswered are not repeated: the next session gets the present state instead.
struct PrimaryConnection<Purpose> {

    private struct Peer {
        let link: LinkID
        let node: NodeID
        /// The view in which it has announced itself as the primary.
        var primaryIn: UInt64 = 0
        var frames: [StoreFrame] = []
    }

    private var peers: [Peer] = []
    private var hasFrames = false
    private(set) var session: StoreSessionID?
    /// The latest announcement of a primary.
    private(set) var primary = PrimaryState()
    private var unanswered: Deque<(number: UInt64, purpose: Purpose, sentAt: Instant)> = []
    private var lastNumber: UInt64 = 0
    /// Since when the server has had no session, or no answer to a command.
    private(set) var waitingSince: Instant?
    /// Whether the store can't commit, as far as this server can tell.
    private(set) var isStalled = false

    /// After this time, tables without a stake play on.
    private static var patience: Duration { .seconds(1) }

    var deadline: Instant {
        isStalled ? .never : waitingSince.map { $0 + Self.patience } ?? .never
    }
    private var linkedNodes: [NodeID] { peers.map(\.node) }

    mutating func linkUp(_ link: LinkID, from node: NodeID) {
        if session?.link == link { session = nil }
        peers.removeAll { $0.link == link }
        peers.append(Peer(link: link, node: node))
        announcePeers()
    }

    mutating func linkDown(_ link: LinkID) {
        peers.removeAll { $0.link == link }
        announcePeers()
    }

    private mutating func announcePeers() { sendToAll(.peers(linkedNodes)) }

    mutating func sendToAll(_ frame: StoreFrame) {
        for peer in peers { send(frame, on: peer.link) }
    }

    /// Begins or ends a session.
    ///
    /// - Parameter view: nil for a server that has stopped, whose last command fits any view.
    /// - Returns: whether it has.
    mutating func update(view: UInt64?, now: Instant) -> Bool {
        let wanted = view ?? peers.map(\.primaryIn).max()
        let next = peers.last { $0.primaryIn == wanted && $0.primaryIn > 0 }.map {
            StoreSessionID(link: $0.link, view: $0.primaryIn)
        }
        if next == nil { waitingSince = waitingSince ?? now }
        if deadline <= now { isStalled = true }
        guard next != session else { return false }
        session = next
        unanswered = []
        for index in peers.indices {
            peers[index].frames.removeAll { if case .command = $0 { true } else { false } }
        }
        return true
    }

    /// Does nothing without a session.
    mutating func send(_ command: StoreCommand, for purpose: Purpose, now: Instant) {
        guard let session else { return }
        lastNumber += 1
        waitingSince = waitingSince ?? now
        unanswered.append((lastNumber, purpose, now))
        send(.command(lastNumber, command), on: session.link)
    }

    private mutating func send(_ frame: StoreFrame, on link: LinkID) {
        guard let index = peers.firstIndex(where: { $0.link == link }) else { return }
        peers[index].frames.append(frame)
        hasFrames = true
    }

    /// - Returns: the reply to a command of this session.
    mutating func receive(_ frame: StoreFrame, view: UInt64, on link: LinkID, now: Instant)
        -> (Purpose, StoreReply)?
    {
        guard let index = peers.firstIndex(where: { $0.link == link }) else { return nil }
        switch frame {
        case .primary(let state):
            peers[index].primaryIn = view
            if view >= (session?.view ?? 0) { primary = state }
        case .relayed(let node, let message):
            guard let target = peers.last(where: { $0.node == node }) else { break }
            send(.relayed(peer: peers[index].node, message), on: target.link)
        case .reply(let number, let reply) where unanswered.first?.number == number:
            let command = unanswered.removeFirst()
            waitingSince = unanswered.isEmpty ? nil : now
            // Commands that earlier replies of this turn have caused are no backlog.
            let hasCaughtUp = unanswered.isEmpty || unanswered.first?.sentAt == now
            if hasCaughtUp || now - command.sentAt < Self.patience { isStalled = false }
            return (command.purpose, reply)
        case .reply, .check, .command, .peers, .flushed: break
        }
        return nil
    }

    mutating func takeOutgoing(view: UInt64, effects: inout Deque<RoomServerEffect>) {
        guard exchange(&hasFrames, with: false) else { return }
        for index in peers.indices where !peers[index].frames.isEmpty {
            let batch = FrameBatch(
                view: session?.view ?? view, frames: exchange(&peers[index].frames, with: []))
            effects.append(.sendToStore(batch, on: peers[index].link))
        }
    }
}
