public import JSON

/// Checks a server from outside: whether the messages that players and spectators got follow the
/// protocol `hokm.v1` and the rules of Hokm.
///
/// The caller passes on each message that a viewer sent or received, in that viewer's order. The
/// order between viewers does not matter. Mistakes of the server are in `faults`. The time for a
/// message does not grow with the length of the match. The referee implements docs/protocol.md
/// and docs/playing.md, and shares no code with the server.
public struct MatchReferee: Sendable {
    /// Further faults are not stored, since they are usually consequences of the first ones.
    static let faultsMax = 200

    public private(set) var faults: [Fault] = []
    var viewers: [ViewerState] = []
    /// One for level 1 and one for level 2.
    var histories = [LevelHistory(), LevelHistory()]
    var playedHands = PlayedHands()
    /// The cards with which each seat began to play, for the latest hands.
    var dealt: [(commitment: String, cards: [Int: Set<RefereeCard>])] = []
    /// How many states came too late to be compared with the events before them.
    public internal(set) var uncheckedStatesTotal = 0

    /// Whether a server may void the hand in progress and deal anew, as it does when it restores a
    /// room from a checkpoint. Otherwise that is a fault.
    public var allowsNewDeals = true
    /// The void hands that the states have shown. The points of a kot that no viewer saw can hide one.
    var voidHands = 0
    /// How many notices `dealt_anew` the viewers got.
    public private(set) var newDealNotices = 0
    /// The seats whose players have sent `leave`.
    var leaving: Set<Int> = []
    /// For each name, the number of its requests for a seat that got no `joined`.
    var unconfirmedJoins: [String: Int] = [:]

    /// How many hands were dealt anew, at least.
    public var newDeals: Int { max(voidHands, min(newDealNotices, 1)) }
    /// Whether the room has level 2, where seats change hands and versions may have no events.
    var hasLevelTwo: Bool { histories[1].log != nil }
    /// The index of the history that is furthest ahead.
    private var newest: Int { histories[0].version > histories[1].version ? 0 : 1 }

    public init() {}

    /// Adds a player or spectator.
    ///
    /// - Returns: the viewer's number, from 0.
    public mutating func addViewer() -> Int {
        viewers.append(ViewerState())
        return viewers.count - 1
    }

    /// The viewer has a new connection.
    public mutating func connected(_ viewer: Int) {
        viewers[viewer].resetConnection(isConnected: true)
    }

    /// The viewer's connection ended. The caller must have passed on all its messages before.
    public mutating func disconnected(_ viewer: Int) {
        viewers[viewer].resetConnection(isConnected: false)
        restartIfNoReferenceIsLeft(in: viewers[viewer].history)
    }

    /// The viewer has no seat any more, and discards its token. It stays the same player.
    public mutating func lostSeat(_ viewer: Int) {
        viewers[viewer].token = nil
        viewers[viewer].view.take(nil)
    }

    /// The viewer returns without a key, so the room takes it for another player.
    public mutating func becameStranger(_ viewer: Int) {
        viewers[viewer].view.place.forgetCards()
    }

    /// The viewer sent a text frame. Without valid JSON and an id, no reply is expected.
    public mutating func sent(_ bytes: [UInt8], by viewer: Int) {
        guard let message = try? JSONValue.parse(bytes) else { return }
        sent(message, by: viewer)
    }

    /// The viewer received a text frame.
    public mutating func received(_ bytes: [UInt8], by viewer: Int) {
        guard let message = try? JSONValue.parse(bytes) else {
            report(.malformed, "not JSON: \(String(decoding: bytes, as: UTF8.self))", viewer)
            return
        }
        received(message, by: viewer)
    }

    /// The viewer received a message.
    public mutating func received(_ message: JSONValue, by viewer: Int) {
        guard let type = message["type"]?.string else {
            report(.malformed, "no type: \(message)", viewer)
            return
        }
        switch type {
        case "events": receivedEvents(message, by: viewer)
        case "joined": receivedJoined(message, by: viewer)
        case "seat": receivedSeat(message, by: viewer)
        case "ok", "error", "pong", "queued", "replay": receivedReply(message, type, by: viewer)
        case "notice" where message["code"] == "dealt_anew":
            newDealNotices += 1
            if !allowsNewDeals { report(.newDeal, "\(message)", viewer) }
        // Pauses, announcements, and messages that later versions add.
        default: break
        }
    }

    /// Call this after the last message: every viewer that is still connected must have got all
    /// events and all replies.
    public mutating func finish() {
        for (index, viewer) in viewers.enumerated() where viewer.isConnected {
            if let log = histories[viewer.history].log, lacksEvents(viewer) {
                let versions = log.entries[viewer.next...].map(\.version)
                report(.missedFrame, "versions \(versions) at the end", index)
            }
            for id in viewer.requests.keys.sorted() {
                let message = viewer.requests[id]?.message ?? nil
                report(.reply, "no reply to \(message)", index)
            }
        }
    }

    mutating func report(
        _ requirement: Fault.Requirement, _ detail: String, _ viewer: Int, version: Int? = nil
    ) {
        guard faults.count < Self.faultsMax else { return }
        let version = version ?? viewers[viewer].version
        faults.append(
            Fault(requirement: requirement, viewer: viewer, version: version, detail: detail))
    }

    mutating func report(_ findings: [Finding], _ viewer: Int, version: Int? = nil) {
        for finding in findings {
            report(finding.requirement, finding.detail, viewer, version: version)
        }
    }
}

/// What a simulated player needs to know, taken from the messages that it received.
extension MatchReferee {
    /// A random legal move; nil if it is not this viewer's turn or the viewer has not joined.
    public func choose(
        for viewer: Int, using generator: inout some RandomNumberGenerator
    ) -> Move? {
        guard viewers[viewer].isConnected, viewers[viewer].isJoined else { return nil }
        return viewers[viewer].view.choose(using: &generator)
    }

    /// Whether `choose` returns a move.
    public func canMove(_ viewer: Int) -> Bool {
        viewers[viewer].isConnected && viewers[viewer].isJoined && viewers[viewer].view.canMove
    }

    /// The viewer's seat; nil for a spectator, and before `joined`.
    public func seat(of viewer: Int) -> Int? { viewers[viewer].view.seat }

    /// The people at the table, by the events that this viewer has got.
    public func chart(of viewer: Int) -> SeatingChart { viewers[viewer].view.place.chart }

    /// The name under which the viewer has a seat.
    public func name(of viewer: Int) -> String? { viewers[viewer].view.place.name }

    /// The current turn, by the events that this viewer has got.
    public func turn(of viewer: Int) -> (seat: Int, ply: Int)? {
        viewers[viewer].view.turn.map { ($0.seat, $0.ply) }
    }

    /// Whether another viewer of the same level has got a later version.
    public func isBehind(_ viewer: Int) -> Bool {
        viewers[viewer].version < histories[viewers[viewer].history].version
    }

    /// The cards that the viewer holds.
    public func cards(of viewer: Int) -> [RefereeCard] { viewers[viewer].view.cards }

    /// Whether the viewer took a seat during a hand, and needs a state with its cards.
    public func lacksCards(_ viewer: Int) -> Bool { viewers[viewer].view.lacksCards }

    /// The viewer's latest seat token.
    public func token(of viewer: Int) -> String? { viewers[viewer].token }

    /// The version of the last frame that the viewer received.
    public func version(of viewer: Int) -> Int { viewers[viewer].version }

    /// The code of the room that the viewer joined.
    public func room(of viewer: Int) -> String? { viewers[viewer].room }

    /// Whether all connected viewers have got the same events.
    public var isShownToAll: Bool { !viewers.contains { $0.isConnected && lacksEvents($0) } }

    private func lacksEvents(_ viewer: ViewerState) -> Bool {
        guard let log = histories[viewer.history].log, viewer.isJoined, !viewer.isAhead else {
            return false
        }
        return viewer.next < log.entries.count
    }

    /// Whether the match is over, by the events so far.
    public var isOver: Bool { histories[newest].match.due == .over }

    /// The score of the teams, by the events so far.
    public var score: [Int] { histories[newest].match.score }

    /// The latest version whose events a viewer has got.
    public var version: Int { histories[newest].version }
}
