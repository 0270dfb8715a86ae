import Game
import Gossip
import Link
import PlayerProtocol

@testable import RoomMessages
@testable import Rooms

/// A bug that is injected between the state machines, so that the product has no code for it. The
/// random tests must find each of them.
enum InjectedBug: CaseIterable {
    /// The owner takes a copy as acknowledged as soon as it is sent.
    case acknowledgedBeforeTheSuccessor
    /// Players receive events that no successor holds yet.
    case toldBeforeTheCommit
    /// The successor acknowledges a copy and does not store it.
    case acknowledgedAndNotKept
    /// The successor accepts copies from a server that does not own the room.
    case pairNotChecked
    /// The owner commits without a successor that is not connected.
    case committedAlone
    /// A server treats its own copy as the newest.
    case ownCopyPreferred
    /// A copy counts as the newest although its holder missed views.
    case stalePromoted
    /// The new owner does not wait for the offers of other servers.
    case offersNotAwaited
    /// A holder drops its copy when it offers it.
    case droppedWhenOffered
    /// A resent input is applied again.
    case replayNotRecognised
    /// The record does not contain which inputs were applied.
    case indexNotInTheRecord
    /// The gateway does not resend unanswered inputs.
    case inputsNotSentAgain
    /// The gateway rejoins with a version that the player has not received.
    case versionRunsAhead

    // MARK: Between servers

    func sent(
        _ frame: PeerFrame, by server: ClusterStage.Server, to target: ServerInstance,
        in stage: ClusterStage
    ) {
        // An owner that waits for a server's tombstone would get that server's offers first.
        if self == .offersNotAwaited, case .tombstoneRequested(let room) = frame {
            let none = Tombstone(obsoleteThrough: 0, forgottenThrough: 0)
            server.manager.receive(
                .tombstone(room, none), from: target, view: server.manager.map.number,
                now: stage.now)
        }
        guard case .copy(let copy) = frame else { return }
        let isUnreachable = !stage.isUp(server.instance, target)
        guard self == .acknowledgedBeforeTheSuccessor || self == .committedAlone && isUnreachable
        else { return }
        server.manager.receive(
            .copied(copy.room, epoch: copy.epoch, revision: copy.revision), from: target,
            view: server.manager.map.number, now: stage.now)
    }

    func afterTurn(of server: ClusterStage.Server, in stage: ClusterStage) {
        switch self {
        case .toldBeforeTheCommit:
            for running in server.manager.rooms.sorted() {
                running.room.state.audience.release(
                    through: .max, into: &server.manager.turn.effects)
            }
        case .committedAlone:
            // Successors that are not connected count as connected, and their answers are made up.
            for running in server.manager.rooms.sorted() {
                for other in running.replication.holders.dropFirst()
                where !stage.isUp(server.instance, other) {
                    running.replication.setConnected(other, true)
                    server.manager.wake(running)
                }
            }
        default: return
        }
        if !server.manager.turn.effects.isEmpty || self == .committedAlone {
            stage.carryOutOnce(server)
        }
    }

    /// - Returns: whether the frame was handled here.
    func deliver(
        _ frame: PeerFrame, from source: ServerInstance, to target: ClusterStage.Server,
        view number: UInt64, in stage: ClusterStage
    ) -> Bool {
        switch (self, frame) {
        case (.acknowledgedAndNotKept, .copy(let copy)):
            let before = target.manager
            stage.act(target.instance) {
                $0.receive(frame, from: source, view: number, now: stage.now)
            }
            if before.copies[copy.room] != nil { target.manager = before }
            return true
        case (.pairNotChecked, .copy(let copy)):
            stage.act(target.instance) {
                $0.receive(frame, from: source, view: number, now: stage.now)
            }
            stage.post(
                .peer(
                    .copied(copy.room, epoch: copy.epoch, revision: copy.revision),
                    view: target.manager.map.number), from: target.instance, to: source)
            return true
        case (.stalePromoted, .offer(var offer)):
            offer.validated = number - 1
            stage.act(target.instance) {
                $0.receive(.offer(offer), from: source, view: number, now: stage.now)
            }
            return true
        case (.droppedWhenOffered, .offer(let offer)):
            stage.servers[source]?.manager.receive(
                .drop(offer.room, epoch: offer.epoch), from: target.instance, view: number,
                now: stage.now)
            return false
        case (.ownCopyPreferred, .offer(var offer)):
            guard target.manager.copies[offer.room] != nil else { return false }
            offer.epoch = 0
            stage.act(target.instance) {
                $0.receive(.offer(offer), from: source, view: number, now: stage.now)
            }
            return true
        default:
            return false
        }
    }

    func afterInstall(at instance: ServerInstance, in stage: ClusterStage) {
        guard let server = stage.servers[instance] else { return }
        guard self == .offersNotAwaited else { return }
        for other in server.manager.map.servers where other != instance {
            stage.act(instance) {
                $0.receive(.offered, from: other, view: stage.view.number, now: stage.now)
            }
        }
    }

    func afterTakeover(at manager: RoomManager) {
        guard self == .indexNotInTheRecord else { return }
        forgetInputs(of: manager.rooms.all.values.map { $0 })
    }

    // MARK: Between a gateway and a server

    func beforeInput(_ frame: GatewayFrame, at manager: RoomManager) {
        guard self == .replayNotRecognised, case .input(_, _, let code, _, _) = frame,
            let running = manager.rooms[code]
        else { return }
        forgetInputs(of: [running])
    }

    private func forgetInputs(of rooms: [ReplicatedRoom]) {
        for running in rooms {
            let old = running.room.state.players
            var places = old.places
            for index in places.indices {
                places[index].inputs = places[index].inputs.map { InputLog(session: $0.session) }
            }
            running.room.state.players = Players(
                places: places, lapsed: old.lapsed, latestNumber: old.latestNumber,
                creatorKey: old.creatorKey)
        }
    }
}
