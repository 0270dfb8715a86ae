internal import Core
internal import Game
internal import PlayerProtocol
internal import RoomMessages

/// What a session in a room needs to rejoin the room on another server.
struct RoomMembership {
    let session: SessionID
    let room: RoomCode
    /// The session's first place. Seats change, and the room finds them by the session.
    let viewer: Viewer
    let roomInstance: UInt64
    /// The latest version of the room that was sent to the player.
    var version: UInt64
    var pending: PendingInputs
    var pause = PauseNotice()
    /// Whether the room has acknowledged the player's leave. Only the socket remains to be
    /// closed.
    var hasLeft = false
    /// Whether the session has never had a seat.
    private(set) var hasOnlyWatched: Bool

    init(_ attached: Attached, session: SessionID, pending: PendingInputs) {
        self.session = session
        room = attached.room
        viewer = attached.seat.map { .seat($0) } ?? .spectator
        hasOnlyWatched = attached.seat == nil
        roomInstance = attached.roomInstance
        version = attached.version
        self.pending = pending
    }

    /// Stores an input until the room acknowledges it.
    ///
    /// - Parameter node: the server that has the session's attach request and so receives its
    ///   inputs.
    mutating func submit(
        _ input: RoomInput, id: Int64?, to node: NodeID?, reading: inout ReadGate,
        effects: inout [SessionEffect]
    ) {
        let numbered = pending.add(input, id: id)
        if input.isMove { effects.append(.measure(.moveSent(index: numbered.index))) }
        if case .leave = input, case .seat = viewer, pending.leave?.index == numbered.index {
            effects.append(.measure(.seatLeft))
        }
        if let node { send(numbered, to: node, effects: &effects) }
        if pending.isFull { reading.pause(effects: &effects) }
    }

    /// Asks a server for the events after `version`, and resends the unacknowledged inputs.
    func sendRejoin(
        as profile: ClientProfile, to node: NodeID, reading: inout ReadGate,
        effects: inout [SessionEffect]
    ) {
        let rejoin = Rejoin(viewer: viewer, roomInstance: roomInstance, version: version)
        effects.append(.toServer(node, .attach(session, id: nil, room, .rejoin(rejoin), profile)))
        sendPendingInputs(to: node, reading: &reading, effects: &effects)
    }

    func sendPendingInputs(
        to node: NodeID, reading: inout ReadGate, effects: inout [SessionEffect]
    ) {
        for input in pending.inputs { send(input, to: node, effects: &effects) }
        if pending.mayResumeReading { reading.resume(effects: &effects) }
    }

    private func send(_ input: PendingInputs.Input, to node: NodeID, effects: inout [SessionEffect])
    {
        effects.append(
            .toServer(node, .input(session, id: input.id, room, index: input.index, input.input)))
    }

    mutating func show(_ message: [UInt8], version: UInt64?, effects: inout [SessionEffect]) {
        if let version {
            guard version > self.version else { return }
            self.version = version
        } else if ServerMessage.isSeat(message) {
            hasOnlyWatched = false
            effects.append(.measure(.placed(room, ServerMessage.seat(in: message))))
        }
        effects.append(.send(message))
    }

    /// Forwards a room's frame to a player in that room.
    ///
    /// - Returns: whether the session is still in the room.
    mutating func forward(
        _ frame: RoomFrame, reading: inout ReadGate,
        effects: inout [SessionEffect]
    ) -> Bool {
        switch frame {
        case .output(_, let version, let message):
            show(message, version: version, effects: &effects)
        case .acknowledged(_, let index, let message):
            guard let input = pending.acknowledge(index) else { return true }
            if input == .leave { hasLeft = true }
            if input.isMove { effects.append(.measure(.moveAnswered(index: index))) }
            if let message { effects.append(.send(message)) }
            if pending.mayResumeReading { reading.resume(effects: &effects) }
        case .paused(_, let isPaused):
            if let notice = pause.roomChanged(isPaused: isPaused) {
                effects += [.send(notice), .measure(.paused(isPaused))]
            }
        case .close, .moved, .lost: return false
        case .attached, .refused, .codeTaken, .queued, .matched, .assigned, .echoed, .contested,
            .drawn, .entryUsed, .missing:
            // These answer a request that is no longer pending.
            return true
        }
        return true
    }
}
