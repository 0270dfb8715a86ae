package import Core
internal import Gossip

/// Decides which links one event loop of a node has: which members it dials and when, which links
/// it accepts, replaces and closes, and what gossip learns from them.
///
/// It does no I/O. `LinkHub` drives it with sockets, and the simulator with its virtual network.
/// The driver must call `ended` for every `LinkID` that it gets, also after a `close` effect.
package struct LinkRegistry: Sendable {
    package enum Effect: Equatable, Sendable {
        case dial(LinkID, NodeID, Address)
        case close(LinkID, LinkEnding)
        /// The servers that can't be linked to have changed to these.
        case report([BrokenLink])
    }

    /// The answer to a peer's hello.
    package enum Admission: Equatable, Sendable {
        /// Carry out the effects, which close the replaced links, and then call `established`.
        case admitted([Effect])
        case refused(LinkEnding)
    }

    /// A node to which this node keeps a link.
    private struct Peer {
        var address: Address
        var instance: UInt64
        var redial: Redial
        var health: PathHealth
        /// The link, or the current attempt to establish it.
        var link: LinkID?
        /// Why the latest link or attempt ended.
        var lastEnding: LinkEnding?
    }

    private struct Entry {
        let role: LinkMachine.Role
        /// `nil` until the link is established.
        var remote: LinkEndpoint?
    }

    /// The instance number of this node. New links send it in their hello.
    package private(set) var instance: UInt64
    /// The number of this node's newest view. New links send it in their hello.
    package var view: UInt64 = 0

    private let timing: LinkTiming
    private let acceptedMax: Int
    private var peers: [NodeID: Peer] = [:]
    /// The peers that gossip has lately found failed. One that freezes again and again stays reported, so that no
    /// view has it between two freezes.
    private var failed: [NodeID: (peer: Peer, until: Instant)] = [:]
    /// All links that have not ended, whether established or not.
    private var links: [LinkID: Entry] = [:]
    /// The established links that this node dialled. Every send looks its link up here.
    private var outgoing: [NodeID: LinkID] = [:]
    private var reported: [BrokenLink] = []
    private var acceptedCount = 0
    private var lastID: UInt64 = 0
    private var isStopped = false

    package init(
        instance: UInt64, timing: LinkTiming = LinkTiming(), limits: LinkLimits = LinkLimits()
    ) {
        self.instance = instance
        self.timing = timing
        acceptedMax = limits.acceptedMax
    }

    /// The established link on which this node sends to another one.
    package func link(to node: NodeID) -> LinkID? { outgoing[node] }

    /// Why there is no link to this node. `nil` if there is one or no attempt has ended yet.
    package func lastFailure(of node: NodeID) -> LinkEnding? {
        outgoing[node] == nil ? peers[node]?.lastEnding : nil
    }

    /// Whether this attempt gets `LinkTiming.patience`. The first two to a node don't, since `PathHealth`
    /// needs two failures to report a broken path.
    package func isPatient(with id: LinkID) -> Bool {
        guard case .dialled(let node) = links[id]?.role else { return true }
        return (peers[node]?.redial.failures ?? 0) >= 2
    }

    // MARK: Dialling

    /// Keeps a link to a member while it is a present server, and no longer.
    package mutating func updateMember(
        _ node: NodeID, instance: UInt64 = 0, status: MemberStatus, modes: Metadata.Modes,
        address: Address?, now: Instant
    ) -> [Effect] {
        guard status.isPresent, modes.contains(.server), let address else {
            if status == .failed, var peer = peers[node] {
                peer.health.serverFailed()
                failed[node] = (peer, now + timing.forgivenAfter)
            }
            return removePeer(node)
        }
        return setPeer(node, address, instance: instance, now: now)
    }

    /// Keeps a link to this node. A changed address is used from the next attempt on.
    mutating func setPeer(
        _ node: NodeID, _ address: Address, instance: UInt64 = 0, now: Instant
    ) -> [Effect] {
        guard peers[node]?.address != address || peers[node]?.instance != instance else {
            return []
        }
        let health = PathHealth(timing: timing, now: now)
        var peer =
            peers[node]
            ?? Peer(
                address: address, instance: instance, redial: Redial(timing: timing, now: now),
                health: health)
        // The time in which a server was restarted says nothing about the path to it.
        peer.address = address
        peer.instance = instance
        peer.health = health
        if let former = failed.removeValue(forKey: node)?.peer, former.instance == instance {
            peer.health = former.health
            peer.health.serverReturned(now: now)
        }
        if outgoing[node] != nil { peer.health.linkUp(now: now) }
        peer.redial.resetBackoff(now: now)
        peers[node] = peer
        return tick(now: now)
    }

    /// Stops dialling this node and closes the link to it. Links that the node dialled remain.
    mutating func removePeer(_ node: NodeID) -> [Effect] {
        guard let peer = peers.removeValue(forKey: node) else { return [] }
        return (peer.link.map { [.close($0, .closed)] } ?? []) + report()
    }

    /// When `tick` must be called next.
    package var deadline: Instant {
        let forgiveness = failed.values.lazy.map(\.until).min() ?? .never
        return peers.values.reduce(forgiveness) { min($0, $1.redial.deadline, $1.health.deadline) }
    }

    /// Dials the peers whose back-off is over, and reports paths that have broken or healed.
    package mutating func tick(now: Instant) -> [Effect] {
        if peers.values.contains(where: { $0.health.deadline <= now }) { updateHealth(now: now) }
        if !failed.isEmpty { failed = failed.filter { $1.until > now } }
        return dialDuePeers(now: now) + report()
    }

    /// Paths that break at about the same time are reported together, and those that work again heal together.
    /// Otherwise the first or the last report of a node that has lost all its links would blame one server.
    private mutating func updateHealth(now: Instant) {
        let isEarly = peers.values.contains { $0.health.fault == nil && $0.health.deadline <= now }
        let heals = peers.values.contains { $0.health.fault != nil && $0.health.deadline <= now }
        for index in peers.values.indices {
            peers.values[index].health.update(now: now, isEarly: isEarly, heals: heals)
        }
    }

    private mutating func report() -> [Effect] {
        let broken = peers.merging(failed.mapValues(\.peer)) { $1 }.compactMap { node, peer in
            peer.health.fault.map { BrokenLink(to: node, $0) }
        }.sorted { $0.server < $1.server }
        guard broken != reported else { return [] }
        reported = broken
        return [.report(broken)]
    }

    private mutating func dialDuePeers(now: Instant) -> [Effect] {
        // Effects are sorted here and below, so that a simulated run can be repeated.
        let due = peers.compactMap { $1.redial.deadline <= now ? $0 : nil }.sorted()
        return due.compactMap { node in
            guard var peer = peers[node], peer.redial.begin(now: now) else { return nil }
            let id = addLink(.dialled(node))
            peer.link = id
            peers[node] = peer
            return .dial(id, node, peer.address)
        }
    }

    // MARK: The start and end of a link

    /// Registers an incoming connection. Returns `nil` if the driver must close it instead.
    package mutating func accept() -> LinkID? {
        guard acceptedCount < acceptedMax, !isStopped else { return nil }
        acceptedCount += 1
        return addLink(.accepted)
    }

    private mutating func addLink(_ role: LinkMachine.Role) -> LinkID {
        lastID += 1
        links[LinkID(lastID)] = Entry(role: role)
        return LinkID(lastID)
    }

    /// Checks a peer that has sent its hello.
    ///
    /// The new link replaces all links of older instances of the peer. An incoming link also
    /// replaces an earlier one from the same endpoint, whose end only the peer has noticed so far.
    package func admission(of remote: LinkEndpoint, on id: LinkID) -> Admission {
        let isIncoming = links[id]?.role == .accepted
        var replaced: [LinkID] = []
        for (otherID, entry) in links {
            guard let other = entry.remote, other.node == remote.node else { continue }
            // After a handover, a balancer's gateway keeps an older number than its store has.
            guard
                other.purpose == remote.purpose
                    || !other.purpose.isOfDisk && !remote.purpose.isOfDisk
            else { continue }
            if other.instance > remote.instance { return .refused(.formerInstance) }
            let isDuplicate = isIncoming && entry.role == .accepted && other == remote
            if other.instance < remote.instance || isDuplicate { replaced.append(otherID) }
        }
        return .admitted(close(replaced, .superseded))
    }

    package mutating func established(_ id: LinkID, with remote: LinkEndpoint, now: Instant) {
        links[id]?.remote = remote
        guard case .dialled(let node) = links[id]?.role else { return }
        peers[node]?.redial.succeeded(now: now)
        peers[node]?.health.linkUp(now: now)
        outgoing[node] = id
    }

    /// Handles the end of a link or of an attempt. A peer is dialled again after a back-off.
    package mutating func ended(
        _ id: LinkID, _ ending: LinkEnding, now: Instant,
        using generator: inout some RandomNumberGenerator
    ) {
        switch links.removeValue(forKey: id)?.role {
        case nil: break
        case .accepted: acceptedCount -= 1
        case .dialled(let node):
            if outgoing[node] == id { outgoing[node] = nil }
            guard var peer = peers[node], peer.link == id else { return }
            peer.link = nil
            peer.lastEnding = ending
            peer.health.ended(ending, now: now)
            peer.redial.ended(now: now, using: &generator)
            peers[node] = peer
        }
    }

    /// Continues as a newer instance of this node. All links are closed and dialled again, because
    /// peers learn the instance only from a hello.
    package mutating func adoptNewerInstance(_ instance: UInt64) -> [Effect] {
        guard instance > self.instance else { return [] }
        self.instance = instance
        return close(links.keys, .closed)
    }

    /// Closes all links, and stops accepting and dialling.
    mutating func stop() -> [Effect] {
        isStopped = true
        peers.removeAll()
        failed.removeAll()
        return close(links.keys, .closed) + report()
    }

    private func close(_ ids: some Sequence<LinkID>, _ ending: LinkEnding) -> [Effect] {
        ids.sorted { $0.rawValue < $1.rawValue }.map { .close($0, ending) }
    }

    // MARK: Hints for gossip

    /// A new link shows that the peer is alive, and its hello may name a newer view.
    package func hintsAfterLinkUp(to node: NodeID, view: UInt64) -> [GossipHint] {
        [hint(forView: view, at: node), .alive(node)].compactMap { $0 }
    }

    /// A lost link is the first sign of a dead node, unless this node closed it on purpose.
    package func probeAfterLinkLoss(to node: NodeID, _ ending: LinkEnding) -> GossipHint? {
        ending.isIntended ? nil : .probe(node)
    }

    /// Checks the view number in a peer's hello or batch of frames.
    package func hint(forView number: UInt64, at node: NodeID) -> GossipHint? {
        number > view ? .fetchView(number, from: node) : nil
    }
}

/// An observation on a link that lets gossip react sooner than its own timers would.
package enum GossipHint: Equatable, Sendable {
    case alive(NodeID)
    /// Probe the node now, because it may have died.
    case probe(NodeID)
    case fetchView(UInt64, from: NodeID)
}

/// One end of a link: an event loop of one instance of a node.
package struct LinkEndpoint: Equatable, Sendable {
    package let node: NodeID
    package let instance: UInt64
    package let purpose: LinkPurpose
    package let loop: UInt16

    package init(node: NodeID, instance: UInt64, purpose: LinkPurpose, loop: UInt16 = 0) {
        self.node = node
        self.instance = instance
        self.purpose = purpose
        self.loop = loop
    }

    init(_ hello: Hello) {
        self.init(
            node: hello.node, instance: hello.instance, purpose: hello.purpose, loop: hello.loop)
    }
}
