public import Core
public import Game

/// Something that a server or a balancer has seen happen to a room, for the log and `hokmd rooms CODE`.
/// It has no name, user ID or address.
public struct RoomNote: Equatable, Sendable {
    public enum Event: Equatable, Sendable {
        case opened
        case ended(Ending)
        /// The room has moved here from a server that still runs.
        case moved(from: NodeID)
        case interrupted(Interruption)

        case sessionBegan(Seat?)
        /// A session has waited for its room.
        case sessionWaited(Seat?)
        /// A client has answered a ping late, or never.
        case clientStalled(Seat?)
        /// A client has not answered for so long that its room counts it as away.
        case clientSilent(Seat?)
        case sessionEnded(Session)
    }

    public enum Ending: String, Sendable {
        case over = "no match was running, and it was no longer used"
        case abandoned = "its players left during a match"
        case lost = "its newest state was lost"
        case contradicted = "the store has another room with its code or match"
    }

    /// Why a room has stood still, or has lost its players.
    public enum Interruption: Equatable, Sendable {
        case ownerFailed(NodeID)
        case awaitedSuccessor(NodeID)
        case balancerLost(NodeID)
        case awaitedStore, serverStoodStill, restored
    }

    /// The metrics of a session that has ended. Times are in seconds, which keeps a note small.
    public struct Session: Equatable, Sendable {
        /// Nil for a spectator.
        public var seat: Seat?
        public var ending: SessionEnding
        /// Nil if the client has answered no ping.
        public var roundTrip: Float?
        public var longestWait: Float
        public var longestStall: Float

        public init(
            seat: Seat?, ending: SessionEnding, roundTrip: Float?, longestWait: Float,
            longestStall: Float
        ) {
            self.seat = seat
            self.ending = ending
            self.roundTrip = roundTrip
            self.longestWait = longestWait
            self.longestStall = longestStall
        }
    }

    public enum SessionEnding: String, Sendable {
        case closed = "the client closed the connection"
        case left = "the player left or was removed, or the room ended"
        case replaced = "another connection took its place"
        case balancerStops = "the balancer stops"
        case roomUnreachable = "the room stayed out of reach"
        case misbehaved = "the client broke the protocol or a limit"
        case slowReader = "the client read too slowly"
        case silent = "the client stopped answering"
        case broken = "the connection broke"
    }

    public let room: RoomCode
    public let event: Event
    /// The length of the wait or the session that ends now; 0 if the event has none.
    public let seconds: Float

    public init(_ room: RoomCode, _ event: Event, lasting time: Duration = .zero) {
        self.room = room
        self.event = event
        seconds = Float(time / .seconds(1))
    }
}
