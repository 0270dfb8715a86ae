public import Core
internal import Game
internal import Gossip
internal import PlayerProtocol
public import RoomMessages

// Handles the frames of servers.
extension SessionMachine {
    /// Handles a frame from a room or the lobby.
    ///
    /// Only frames from the server that was asked last count. That server may have a later state
    /// than the others, and it sends everything again that the player needs.
    public mutating func received(
        _ frame: RoomFrame, from node: NodeID, now: Instant, router: inout Router,
        using generator: inout some RandomNumberGenerator, effects: inout [SessionEffect]
    ) {
        switch state {
        case .joined(var joined) where joined.node == node:
            state = .closed  // Drops this reference, so that the change copies no array.
            let isInRoom = joined.membership.forward(frame, reading: &reading, effects: &effects)
            state = .joined(joined)
            if !isInRoom { leaveRoom(frame, joined, now: now, router: router, effects: &effects) }
        case .attaching(let attaching) where attaching.attempt.asked == node:
            handleAnswer(
                frame, attaching, node, now: now, router: &router, using: &generator,
                effects: &effects)
        case .rejoining(let rejoining) where rejoining.attempt.asked == node:
            handleAnswer(frame, rejoining, node, now: now, router: router, effects: &effects)
        case .queued(let queued) where queued.attempt.asked == node:
            handleAnswer(frame, queued, node, now: now, router: router, effects: &effects)
        case .fresh, .attaching, .queued, .joined, .rejoining, .closed:
            return
        }
    }

    private mutating func leaveRoom(
        _ frame: RoomFrame, _ joined: SessionState.Joined, now: Instant, router: Router,
        effects: inout [SessionEffect]
    ) {
        if case .close(_, let code) = frame { return close(code, effects: &effects) }
        var attempt = ConnectAttempt(since: now)
        if case .lost = frame {
            attempt.lost(by: joined.node, now: now)
        } else {
            attempt.moved(by: joined.node, now: now)
        }
        rejoin(joined.membership, attempt, router, now: now, effects: &effects)
    }

    private mutating func handleAnswer(
        _ frame: RoomFrame, _ attaching: AttachRequest, _ node: NodeID, now: Instant,
        router: inout Router, using generator: inout some RandomNumberGenerator,
        effects: inout [SessionEffect]
    ) {
        var attaching = attaching
        switch frame {
        case .attached(_, let attached, let message):
            // The same server may still answer for an earlier room, whose seat was withdrawn.
            guard attached.room == attaching.room else { return }
            effects.append(.countAnswer(refusal: nil))
            if attached.level > 1 { effects.append(.watchPresence) }
            if let message { effects.append(.send(message)) }
            let membership = RoomMembership(attached, session: id, pending: attaching.pending)
            membership.sendPendingInputs(to: node, reading: &reading, effects: &effects)
            state = .joined(SessionState.Joined(membership: membership, node: node))
        case .refused(_, let code):
            guard code == .overloaded, case .create = attaching.attach else {
                return refused(code, attaching, now: now, router: router, effects: &effects)
            }
            // Load reports can be a second old, so a server may be full although its report shows
            // free seats. Each other server is asked once.
            attaching.full.insert(node)
            guard let room = router.placeNewRoom(except: attaching.full, using: &generator) else {
                return refused(code, attaching, now: now, router: router, effects: &effects)
            }
            attaching.room = room
            attaching.attempt.askAgain()
            state = .attaching(attaching)
            rerouted(router, now: now, effects: &effects)
        case .codeTaken:
            guard case .create = attaching.attach else { return }
            attaching.room = router.placeNewRoom(using: &generator)
            attaching.attempt.askAgain()
            state = .attaching(attaching)
            rerouted(router, now: now, effects: &effects)
        case .moved, .lost:
            attaching.attempt.moved(by: node, now: now)
            state = .attaching(attaching)
        case .close(_, let code): close(code, effects: &effects)
        case .paused, .output, .acknowledged, .queued, .matched, .assigned, .echoed: return
        }
    }

    mutating func refused(
        _ code: ErrorCode, _ attaching: AttachRequest, now: Instant, router: Router,
        effects: inout [SessionEffect]
    ) {
        // A user whom the site has removed, or whose running match needs level 2, fits no other table.
        let isFinal = profile.user != nil && (code == .removed || code == .needsLevel2)
        guard let name = attaching.nameInLobby, !isFinal else {
            if attaching.attach.isFromLobby { effects.append(.withdraw(attaching.room)) }
            refusePlace(attaching.reply.id, code, now: now, effects: &effects)
            for held in attaching.pending.inputs { refuse(held.id, .notJoined, effects: &effects) }
            return
        }
        // A server that was asked earlier may have given the player a seat in this room. Release
        // it.
        if attaching.attempt.mayHaveBeenApplied { effects.append(.withdraw(attaching.room)) }
        // Another player took the seat in the meantime. Ask the lobby for another one.
        reading.resume(effects: &effects)
        seek(
            name, attaching.reply, position: attaching.position, wasFull: code == .overloaded,
            now: now, router: router, effects: &effects)
        for held in attaching.pending.inputs {
            guard case .queued = state else { return }
            if held.input == .leave {
                leaveQueue(held.id, effects: &effects)
            } else {
                refuse(held.id, .notJoined, effects: &effects)
            }
        }
    }

    private mutating func handleAnswer(
        _ frame: RoomFrame, _ rejoining: SessionState.Rejoining, _ node: NodeID, now: Instant,
        router: Router, effects: inout [SessionEffect]
    ) {
        var rejoining = rejoining
        switch frame {
        case .attached:
            if let notice = rejoining.membership.pause.attached() { effects.append(.send(notice)) }
            state = .joined(
                SessionState.Joined(membership: rejoining.membership, node: node))
            return
        case .refused(_, .badToken), .lost, .refused(_, .noSuchRoom):
            // The room had already handled the player's leave, and only its answer was lost. The
            // room may have ended since, if this was its last player.
            if let leave = rejoining.membership.pending.leave {
                return confirmLeave(leave, rejoining.membership, effects: &effects)
            }
            if case .refused(_, .badToken) = frame { return close(.takenOver, effects: &effects) }
            rejoining.attempt.lost(by: node, now: now)
        case .close(_, let code): return close(code, effects: &effects)
        case .moved, .refused: rejoining.attempt.moved(by: node, now: now)
        case .paused, .output, .acknowledged, .codeTaken, .queued, .matched, .assigned, .echoed:
            // The server sent these before it received the rejoin. It repeats them after its
            // answer.
            return
        }
        state = .rejoining(rejoining)
    }

    private mutating func confirmLeave(
        _ leave: PendingInputs.Input, _ membership: RoomMembership,
        effects: inout [SessionEffect]
    ) {
        if let id = leave.id {
            effects.append(.send(ServerMessage.ok(re: id, version: membership.version)))
        }
        close(.left, effects: &effects)
    }

    private mutating func handleAnswer(
        _ frame: RoomFrame, _ queued: LobbyRequest, _ node: NodeID, now: Instant,
        router: Router, effects: inout [SessionEffect]
    ) {
        var queued = queued
        switch frame {
        case .queued(_, _, let position):
            guard queued.reply != .given || queued.position != position else { return }
            effects.append(
                .send(ServerMessage.queued(re: queued.reply.id, position: position)))
            effects.append(.measure(.queued))
            queued.reply = .given
            queued.position = position
        case .refused(_, let code):
            return refusePlace(queued.reply.id, code, now: now, effects: &effects)
        case .matched(_, let room, let isNew):
            return attach(
                to: room, .quick(name: queued.name, isNew: isNew), queued.reply,
                position: queued.position, now: now, router: router, effects: &effects)
        case .assigned(_, let room, let seat, let players):
            return attach(
                to: room, .matched(name: queued.name, seat, players: players), queued.reply,
                position: queued.position, now: now, router: router, effects: &effects)
        case .moved, .lost:
            queued.attempt = ConnectAttempt(since: now)
            queued.attempt.moved(by: node, now: now)
        case .close(_, let code): return close(code, effects: &effects)
        case .attached, .paused, .output, .codeTaken, .acknowledged, .echoed: return
        }
        state = .queued(queued)
    }
}
