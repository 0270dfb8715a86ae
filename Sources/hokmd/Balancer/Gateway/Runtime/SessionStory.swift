internal import Core
internal import Game
internal import PlayerProtocol
internal import RoomMessages

/// Makes the notes about one session in a room.
struct SessionStory {
    private let room: RoomCode
    private let since: Instant
    var seat: Seat?
    /// The code with which the session itself has closed the connection.
    var closeCode: CloseCode?
    private var longestStall = Duration.zero
    private var isSilent = false
    /// A client can stall at will, and must not push the notes of other rooms out of the journal.
    private var waitNotesLeft = 20

    init(room: RoomCode, seat: Seat?, now: Instant) {
        self.room = room
        self.seat = seat
        since = now
    }

    var beginning: RoomNote { RoomNote(room, .sessionBegan(seat)) }

    mutating func waited(_ time: Duration) -> RoomNote? { limited(.sessionWaited(seat), time) }

    mutating func stalled(_ time: Duration) -> RoomNote? {
        longestStall = max(longestStall, time)
        isSilent = false
        return limited(.clientStalled(seat), time)
    }

    /// Called repeatedly for as long as the client is silent.
    mutating func fellSilent() -> RoomNote? {
        exchange(&isSilent, with: true) ? nil : limited(.clientSilent(seat), .zero)
    }

    func end(
        _ ending: WebSocketMachine.Ending, roundTrip: Float?, longestWait: Duration, now: Instant
    ) -> RoomNote {
        let session = RoomNote.Session(
            seat: seat, ending: reason(for: ending), roundTrip: roundTrip,
            longestWait: Float(longestWait / .seconds(1)),
            longestStall: Float(longestStall / .seconds(1)))
        return RoomNote(room, .sessionEnded(session), lasting: now - since)
    }

    private func reason(for ending: WebSocketMachine.Ending) -> RoomNote.SessionEnding {
        switch ending {
        case .closedByClient: .closed
        case .closedHere(.normal): .left
        case .closedHere(.seatTaken): .replaced
        case .closedHere(.serviceRestart), .closedHere(.goingAway): .balancerStops
        case .closedHere(.tryAgainLater): closeCode == .tryLater ? .roomUnreachable : .slowReader
        case .closedHere, .failed: .misbehaved
        case .silent: .silent
        case .lost: .broken
        }
    }

    private mutating func limited(_ event: RoomNote.Event, _ time: Duration) -> RoomNote? {
        guard waitNotesLeft > 0 else { return nil }
        waitNotesLeft -= 1
        return RoomNote(room, event, lasting: time)
    }
}
