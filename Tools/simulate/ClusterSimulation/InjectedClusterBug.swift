internal import Game
internal import Gossip
internal import Link
internal import PlayerProtocol

/// Bugs that are injected into a simulated cluster. The simulator must find each of them.
///
/// They are injected between the product's state machines, so that the product has no code for
/// them.
package enum InjectedClusterBug: String, CaseIterable, Sendable {
    case none
    /// The owner treats a copy as acknowledged as soon as it is sent.
    case acknowledgedBeforeSuccessor
    /// The successor acknowledges a copy and does not store it.
    case acknowledgedAndNotKept
    /// The successor accepts copies from an owner that did not own the room in every view since the
    /// epoch.
    case epochNotChecked
    /// A copy counts as the newest although its holder missed views.
    case stalePromoted
    /// A voter answers before its promise is on its disk.
    case voteNotWritten
    /// A resent input is applied again.
    case replayAppliedTwice
    /// A server that considers another one failed installs a view without it that no majority
    /// chose.
    case minorityRecruits
    /// The gateway does not resend unacknowledged inputs.
    case inputDroppedAtReattach
    /// The gateway sends the first events after a rejoin twice.
    case outputSentTwice
    /// A draining server keeps its rooms.
    case drainedServerKeeps
    /// The owner commits without a successor that is not connected.
    case committedAlone
    /// The new owner does not wait for the offers of other servers.
    case offersNotAwaited
    /// A holder drops its copy when it offers it.
    case droppedWhenOffered
    /// The gateway rejoins with a version that the player has not received.
    case versionRunsAhead
    /// An input is acknowledged before it is applied.
    case answeredAtOnce
    /// Events for one seat are sent to all members.
    case cardsToAll
    /// A field that no client reads contains a card of another player's hand.
    case strangersCardInField

    // Bugs of scalers, which the files in `Scaling` inject.

    /// An instance is ended instead of drained.
    case endedInsteadOfDrained
    /// A draining server counts as one without rooms.
    case emptinessAssumed
    /// Every scaler that sees a majority acts, and ignores the states of the others.
    case everyScalerActs
    /// A failed server still counts as ready.
    case deathUnseen
}

/// Injects the bugs of a server's rooms.
final class RoomBugs {
    private let bug: InjectedClusterBug
    private let instance: ServerInstance
    var isDraining = false
    /// The original index of each input that got a new one.
    private var indexes: [UInt64: UInt64] = [:]

    init(_ bug: InjectedClusterBug, instance: ServerInstance) {
        self.bug = bug
        self.instance = instance
    }

    // MARK: From gateways

    func receiving(_ frame: GatewayFrame, clients: SimulatedPlayers) -> [GatewayFrame] {
        guard bug == .replayAppliedTwice,
            case .input(let session, let id, let room, let index, let input) = frame
        else { return [frame] }
        let fresh = clients.nextIndex()
        indexes[fresh] = index
        return [.input(session, id: id, room, index: fresh, input)]
    }

    func answers(to frame: GatewayFrame) -> [RoomFrame] {
        guard bug == .answeredAtOnce,
            case .input(let session, let id?, _, let index, _) = frame
        else { return [] }
        return [.acknowledged(session, index: index, message: ServerMessage.ok(re: id, version: 1))]
    }

    // MARK: To gateways

    func sending(_ frame: RoomFrame, oracle: RoomOracle) -> [RoomFrame] {
        switch (bug, frame) {
        case (.replayAppliedTwice, .acknowledged(let session, let index, let message)):
            [.acknowledged(session, index: indexes[index] ?? index, message: message)]
        case (.cardsToAll, .output(let audience, let version, let message))
        where audience.count == 1:
            [
                .output(
                    oracle.company(of: listener(audience)), version: version, message: message)
            ]
        case (.strangersCardInField, .output(let audience, let version?, let message)):
            [
                .output(
                    audience, version: version,
                    message: oracle.betray(message, to: listener(audience), version))
            ]
        default: [frame]
        }
    }

    private func listener(_ audience: [SessionID]) -> RoomOracle.Listener {
        RoomOracle.Listener(server: instance, session: audience[0])
    }

    // MARK: Between servers

    func receiving(_ frame: PeerFrame, view: UInt64) -> [PeerFrame] {
        switch (bug, frame) {
        case (.acknowledgedAndNotKept, .copy): return []
        case (.stalePromoted, .offer(var offer)):
            offer.validated = max(view, 1) - 1
            return [.offer(offer)]
        default: return [frame]
        }
    }

    func answers(to frame: PeerFrame) -> [PeerFrame] {
        guard bug == .acknowledgedAndNotKept, case .copy(let copy) = frame else { return [] }
        return [.copied(copy.room, epoch: copy.epoch, revision: copy.revision)]
    }

    func sending(_ frame: PeerFrame) -> PeerFrame {
        guard bug == .epochNotChecked,
            case .refused(let room, let epoch, let revision, .otherPair) = frame
        else { return frame }
        return .copied(room, epoch: epoch, revision: revision)
    }

    /// Frames that the server receives although the peer did not send them.
    func madeUp(
        _ frame: PeerFrame, to peer: ServerInstance, isUp: Bool
    ) -> [(PeerFrame, ServerInstance)] {
        switch (bug, frame) {
        case (.acknowledgedBeforeSuccessor, .copy(let copy)):
            [(.copied(copy.room, epoch: copy.epoch, revision: copy.revision), peer)]
        case (.committedAlone, .copy(let copy)) where !isUp:
            [(.copied(copy.room, epoch: copy.epoch, revision: copy.revision), peer)]
        case (.droppedWhenOffered, .offer(let offer)):
            [(.drop(offer.room, epoch: offer.epoch), peer)]
        default: []
        }
    }

    var ignoresLoss: Bool { bug == .committedAlone }

    // MARK: Views

    func isDeaf(to view: View) -> Bool { bug == .drainedServerKeeps && isDraining }

    func silentOffers(in view: View) -> [ServerInstance] {
        guard bug == .offersNotAwaited else { return [] }
        return view.servers.map(\.serverInstance).filter { $0 != instance }
    }

    func recruits(without member: Gossip.Member, of view: View?) -> View? {
        guard bug == .minorityRecruits, member.status == .failed, let view,
            view.server(member.id) != nil
        else { return nil }
        return View(
            number: view.number + 1, lineage: view.lineage,
            servers: view.servers.filter { $0.id != member.id }, voters: view.voters)
    }
}

/// Injects the bugs of a gateway.
final class GatewayBugs {
    private let bug: InjectedClusterBug
    private var rejoined: Set<SessionID> = []

    init(_ bug: InjectedClusterBug) { self.bug = bug }

    func sending(_ frames: [GatewayFrame]) -> [GatewayFrame] {
        switch bug {
        case .inputDroppedAtReattach:
            var again: Set<SessionID> = []
            return frames.filter { frame in
                if case .attach(let session, _, _, .rejoin) = frame { again.insert(session) }
                if case .input = frame { return !again.contains(frame.session) }
                return true
            }
        case .versionRunsAhead:
            return frames.map { frame in
                guard case .attach(let session, let id, let room, .rejoin(var rejoin)) = frame
                else { return frame }
                rejoin.version += 1
                return .attach(session, id: id, room, .rejoin(rejoin))
            }
        case .outputSentTwice:
            for case .attach(let session, _, _, .rejoin) in frames { rejoined.insert(session) }
            return frames
        default: return frames
        }
    }

    func telling(_ message: [UInt8], session: SessionID) -> [[UInt8]] {
        guard bug == .outputSentTwice, message.starts(with: #"{"type":"events""#.utf8),
            rejoined.remove(session) != nil
        else { return [message] }
        return [message, message]
    }
}
