internal import Core
internal import Delivery
internal import Game
internal import Gossip
internal import Link
internal import Rooms
internal import Simulation

/// Drives the product's `Keeper` on a simulated node, with its files, its ledger and its links to the servers.
final class KeeperActor: DiskActor {
    private var keeper: Keeper
    private let files: KeeperFiles?
    private let ledger: LedgerActor?
    private let links: NodeLinks
    private let clients: SimulatedPlayers
    private var own: ServerInstance
    private var view: View?
    private var roster = KeeperRoster()
    private var writtenAt = Instant.never
    /// The server of this node, while it runs.
    private weak var rooms: RoomsActor?
    private var isLinkedLocally = false
    private var mayHaveEffects = false
    private var keeperDeadline = Instant.never

    init(
        _ own: ServerInstance, on node: SimulatedNode, links: NodeLinks, rooms: RoomsActor?,
        clients: SimulatedPlayers
    ) {
        (self.own, self.links, self.rooms, self.clients) = (own, links, rooms, clients)
        let files =
            node.hasStateDirectory
            ? clients.storage.keeperFiles?[node.index] ?? KeeperFiles(of: node, in: clients.store)
            : nil
        clients.storage.keeperFiles?[node.index] = files
        (self.files, keeper) = (files, Keeper(node: own.id, hasDisk: files != nil))
        ledger = clients.site.flatMap { site in files.map { LedgerActor(on: $0, site: site) } }
        guard let file = files?.rooms else { return }
        do {
            keeper = try Keeper(node: own.id, header: file.header, records: file.records)
        } catch {
            clients.oracle.expect(false, .rest, "a keeper can't read its store: \(error)")
        }
    }

    var nextDeadline: Instant { min(keeperDeadline, writtenAt, ledger?.nextDeadline ?? .never) }
    var hasStopped: Bool { keeper.hasStopped && ledger?.isWriting != true }

    private func run(_ event: (inout Keeper) -> Void) {
        event(&keeper)
        mayHaveEffects = true
    }

    // MARK: Events

    func wake(now: Instant) {
        if writtenAt <= now {
            files?.finishWrite()
            writtenAt = .never
            run { $0.written(hasSucceeded: true, now: now.milliseconds) }
        }
        if keeperDeadline <= now { run { $0.advance(to: now.milliseconds) } }
    }

    func update(_ member: Gossip.Member, now: Instant) {
        let instance = member.incarnation.instance
        roster.update(member.id, instance: instance, member.status, member.metadata)
        updateCluster(now: now)
        guard member.id == own.id, instance > own.instance else { return }
        own = ServerInstance(id: own.id, instance: instance)
        guard isLinkedLocally else { return }
        linkLocally(false, now: now)
        linkLocally(true, now: now)
    }

    func install(_ view: View, now: Instant) {
        self.view = view
        updateCluster(now: now)
    }

    private func updateCluster(now: Instant) {
        run { $0.update(view: view, roster: roster, now: now.milliseconds) }
        if let view { ledger?.update(view, isKeeper: roster.keepers(in: view).contains(own.id)) }
    }

    func recordEnd(of nodes: Set<NodeID>, now: Instant) {
        run { $0.recordEnd(of: nodes, now: now.milliseconds) }
    }

    func linkUp(_ link: LinkID, to server: ServerInstance, now: Instant) {
        run { $0.linkUp(link, to: server, now: now.milliseconds) }
        ledger?.handle(.linkUp(link, server: server.id))
    }

    func linkDown(_ link: LinkID, now: Instant) {
        run { $0.linkDown(link) }
        ledger?.handle(.linkDown(link))
    }

    func receive(_ batch: FrameBatch<LedgerFrame>, on link: LinkID) {
        ledger?.handle(.received(batch, on: link))
    }

    func receive(_ batch: FrameBatch<FeedFrame>, on link: LinkID, now: Instant) {
        run { $0.receive(batch, on: link, now: now.milliseconds) }
    }

    /// Call this when the node's server has ended.
    func beginStop(now: Instant) {
        linkLocally(false, now: now)
        run { $0.beginStop(now: now.milliseconds) }
    }

    // MARK: Effects

    /// Carries out the keeper's effects, and adds those that concern gossip to `effects`.
    ///
    /// - Returns: whether there were any.
    func performEffects(
        into effects: inout [ActorEffect], now: Instant, using generator: inout Randomness
    ) -> Bool {
        guard mayHaveEffects else { return performLedgerEffects(now: now) }
        while let effect = keeper.popEffect() {
            switch effect {
            case .send(let batch, .local):
                rooms?.receive(.keeper(batch), on: localLink, now: now.milliseconds)
            case .send(let batch, let link): links.send(.keeper, batch, on: WorldLinkID(link))
            case .write(let write): begin(write, now: now)
            case .link(let servers):
                links.keepLinks(.keeper, to: servers, now: now, using: &generator)
                linkLocally(servers.contains(own.id), now: now)
            case .fetchView(let number, let node): effects.append(.newerView(number, at: node))
            case .putFileAside: files?.putRoomsAside()
            case .discardedForeignRooms: break
            }
        }
        mayHaveEffects = false
        keeperDeadline = keeper.nextDeadline.map { Instant(milliseconds: $0) } ?? .never
        return true
    }

    private func performLedgerEffects(now: Instant) -> Bool {
        guard let effects = ledger?.advance(to: now) else { return false }
        for effect in effects {
            switch effect {
            case .send(let batch, .local):
                rooms?.receive(.ledger(batch), on: localLink, now: now.milliseconds)
            case .send(let batch, let link): links.send(.ledger, batch, on: WorldLinkID(link))
            case .needsLinks(let isNeeded): run { $0.holdLinks(isNeeded, now: now.milliseconds) }
            case .deliver: break
            }
        }
        return !effects.isEmpty
    }

    private func begin(_ write: KeeperWrite, now: Instant) {
        guard let files else { preconditionFailure("a keeper without a disk must not write") }
        clients.reader?("\(own.id) writes \(write.records.count) records")
        clients.storage.happened(.write)
        (files.write, writtenAt) = (write, now.advanced(by: files.drawWriteTime()))
    }

    private var localLink: ServerLink {
        ServerLink(id: .local, peer: own, purpose: .keeper, direction: .accepted)
    }

    private func linkLocally(_ isLinked: Bool, now: Instant) {
        let isLinked = isLinked && rooms != nil
        guard isLinked != isLinkedLocally else { return }
        isLinkedLocally = isLinked
        if isLinked {
            rooms?.linkUp(localLink, now: now.milliseconds)
            linkUp(.local, to: own, now: now)
        } else {
            rooms?.linkDown(localLink, now: now.milliseconds)
            linkDown(.local, now: now)
        }
    }
}
