internal import Core
internal import Game
internal import Gossip
internal import Link
internal import PlayerProtocol
internal import RoomMessages
internal import Rooms

/// Injects bugs into a `RoomServer` from outside, by changing its events and its effects.
final class RoomBugs {
    private let bug: InjectedClusterBug
    var instance: ServerInstance
    var isDraining = false
    /// The original index of each input that got a new one.
    private var originalIndexes: [UInt64: UInt64] = [:]
    /// Answers that are sent in the server's name.
    private var forgedEffects: [RoomServerEffect] = []
    /// The link on which the server sends to each other server.
    private var dialledLinks: [ServerInstance: LinkID] = [:]
    /// Links that have ended, but that the server still considers up.
    private var hiddenLosses: [ServerLink] = []

    init(_ bug: InjectedClusterBug, instance: ServerInstance) {
        self.bug = bug
        self.instance = instance
    }

    func popForgedEffect() -> RoomServerEffect? {
        forgedEffects.isEmpty ? nil : forgedEffects.removeFirst()
    }

    // MARK: Gateways

    func receiving(
        _ frames: [GatewayFrame], by route: RoomServerEffect.GatewayRoute, clients: SimulatedPlayers
    ) -> [GatewayFrame] {
        switch bug {
        case .replayAppliedTwice:
            return frames.map { frame in
                guard case .input(let session, let id, let room, let index, let input) = frame
                else { return frame }
                let fresh = clients.nextIndex()
                originalIndexes[fresh] = index
                return .input(session, id: id, room, index: fresh, input)
            }
        case .answeredAtOnce:
            for case .input(let session, let id?, _, let index, _) in frames {
                let answer = RoomFrame.acknowledged(
                    session, index: index, message: ServerMessage.ok(re: id, version: 1))
                forgedEffects.append(.sendToGateway(FrameBatch(view: 0, frames: [answer]), route))
            }
            return frames
        default: return frames
        }
    }

    func sending(_ frames: [RoomFrame], oracle: RoomOracle) -> [RoomFrame] {
        guard bug != .none else { return frames }
        return frames.map { frame in
            switch (bug, frame) {
            case (.replayAppliedTwice, .acknowledged(let session, let index, let message)):
                .acknowledged(session, index: originalIndexes[index] ?? index, message: message)
            case (.cardsToAll, .output(let audience, let version, let message))
            where audience.count == 1:
                .output(
                    oracle.sessionsInRoom(of: recipient(audience)), version: version,
                    message: message)
            case (.foreignCardInField, .output(let audience, let version?, let message)):
                .output(
                    audience, version: version,
                    message: oracle.addHiddenCard(message, to: recipient(audience), version))
            default: frame
            }
        }
    }

    private func recipient(_ audience: [SessionID]) -> RoomOracle.Recipient {
        RoomOracle.Recipient(server: instance, session: audience[0])
    }

    // MARK: Other servers

    func receiving(_ batch: FrameBatch<PeerFrame>, from peer: ServerInstance) -> FrameBatch<
        PeerFrame
    > {
        guard bug != .none else { return batch }
        let frames = batch.frames.compactMap { frame -> PeerFrame? in
            switch (bug, frame) {
            case (.acknowledgedAndNotKept, .copy(let copy)):
                guard let link = dialledLinks[peer] else { return frame }
                let answer = PeerFrame.copied(copy.room, epoch: copy.epoch, revision: copy.revision)
                forgedEffects.append(
                    .sendToPeer(FrameBatch(view: batch.view, frames: [answer]), peer, on: link))
                return nil
            case (.stalePromoted, .offer(var offer)):
                offer.validated = max(batch.view, 1) - 1
                return .offer(offer)
            default: return frame
            }
        }
        return FrameBatch(view: batch.view, frames: frames)
    }

    func sending(_ batch: FrameBatch<PeerFrame>) -> FrameBatch<PeerFrame> {
        guard bug == .epochNotChecked else { return batch }
        let frames = batch.frames.map { frame -> PeerFrame in
            guard case .refused(let room, let epoch, let revision, .otherPair) = frame
            else { return frame }
            return .copied(room, epoch: epoch, revision: revision)
        }
        return FrameBatch(view: batch.view, frames: frames)
    }

    /// Frames that the server receives although the peer did not send them.
    func forgedAnswers(to batch: FrameBatch<PeerFrame>, of peer: ServerInstance) -> FrameBatch<
        PeerFrame
    >? {
        guard bug != .none else { return nil }
        let isLost = hiddenLosses.contains { $0.peer == peer }
        let answers = batch.frames.compactMap { frame -> PeerFrame? in
            switch frame {
            case .copy(let copy) where bug == .acknowledgedBeforeSuccessor || isLost:
                .copied(copy.room, epoch: copy.epoch, revision: copy.revision)
            case .offer(let offer) where bug == .droppedWhenOffered:
                .drop(offer.room, epoch: offer.epoch)
            case .tombstoneRequested(let room) where bug == .offersNotAwaited:
                .tombstone(room, Tombstone(obsoleteThrough: 0, forgottenThrough: 0))
            default: nil
            }
        }
        return answers.isEmpty ? nil : FrameBatch(view: batch.view, frames: answers)
    }

    // MARK: Links

    /// Records a new link.
    ///
    /// - Returns: the hidden losses of links to the same node, which the server has to handle first.
    func linkUp(_ link: ServerLink) -> [ServerLink] {
        guard bug != .none, link.purpose == .node else { return [] }
        if link.direction == .dialled { dialledLinks[link.peer] = link.id }
        defer { hiddenLosses.removeAll { $0.peer.id == link.peer.id } }
        return hiddenLosses.filter { $0.peer.id == link.peer.id }
    }

    /// - Returns: whether the loss is hidden from the server.
    func hideLoss(of link: ServerLink) -> Bool {
        guard bug == .committedAlone, link.purpose == .node else { return false }
        hiddenLosses.append(link)
        return true
    }

    // MARK: Views

    var ignoresViews: Bool { bug == .drainedServerKeeps && isDraining }

    /// The servers in whose name this one receives `offered` as soon as it has installed the view.
    func serversWithForgedOffers(in view: View) -> [ServerInstance] {
        guard bug == .offersNotAwaited else { return [] }
        return view.servers.map(\.serverInstance).filter { $0 != instance }
    }

    /// A view without a failed member, which no majority chose.
    func forgedView(without member: Gossip.Member, after view: @autoclosure () -> View?) -> View? {
        guard bug == .minorityRecruits, member.status == .failed, let view = view(),
            view.server(member.id) != nil
        else { return nil }
        return View(
            number: view.number + 1, lineage: view.lineage,
            servers: view.servers.filter { $0.id != member.id }, voters: view.voters,
            store: view.store)
    }
}
