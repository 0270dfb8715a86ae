public import JSON

/// Checks a server from outside: whether the messages that players and spectators got follow the
/// protocol `hokm.v1` and the rules of Hokm.
///
/// The caller passes on each message that a viewer sent or received, in that viewer's order. The
/// order between viewers does not matter. Mistakes of the server are in `faults`. The time for a
/// message does not grow with the length of the match. The referee implements docs/protocol.md and
/// shares no code with the server.
public struct MatchReferee: Sendable {
    /// Further faults are not stored, since they are usually consequences of the first ones.
    static let faultsMax = 200
    /// How many past states are stored. They are compared with a `joined` that comes after later
    /// frames of other viewers.
    static let pastMax = 64

    public private(set) var faults: [Fault] = []
    var viewers: [ViewerState] = []
    /// The public events so far; nil before the first `joined`.
    var log: RoomLog?
    var match = MatchState()
    /// The state after each of the last versions.
    var past: [(version: Int, match: MatchState)] = []
    /// States of versions whose events no viewer has got yet.
    var pendingStates: [PendingState] = []
    /// The thirteen cards that each seat was dealt, by the number of the hand.
    var dealt: [Int: [Int: Set<RefereeCard>]] = [:]
    /// How many states came too late to be compared with the events before them.
    public internal(set) var uncheckedStatesTotal = 0

    /// A state that a viewer got in a `joined`.
    struct PendingState {
        let version: Int
        let viewer: Int
        let state: JSONValue
    }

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
        viewers[viewer].connect()
    }

    /// The viewer's connection ended. The caller must have passed on all its messages before.
    public mutating func disconnected(_ viewer: Int) {
        viewers[viewer].disconnect()
        restartIfNoReferenceIsLeft()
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
        case "ok", "error", "pong", "queued": receivedReply(message, type, by: viewer)
        // Pauses, announcements, and messages that later versions add.
        default: break
        }
    }

    /// Call this after the last message: every viewer that is still connected must have got all
    /// events and all replies.
    public mutating func finish() {
        for (index, viewer) in viewers.enumerated() where viewer.isConnected {
            if let log, lacksEvents(viewer) {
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

    /// The viewer's seat; nil for a spectator, and before `joined`.
    public func seat(of viewer: Int) -> Int? { viewers[viewer].view.seat }

    /// The cards that the viewer holds.
    public func cards(of viewer: Int) -> [RefereeCard] { viewers[viewer].view.cards }

    /// The viewer's latest seat token.
    public func token(of viewer: Int) -> String? { viewers[viewer].token }

    /// The version of the last frame that the viewer received.
    public func version(of viewer: Int) -> Int { viewers[viewer].version }

    /// The code of the room that the viewer joined.
    public func room(of viewer: Int) -> String? { viewers[viewer].room }

    /// Whether all connected viewers have got the same events.
    public var isShownToAll: Bool { !viewers.contains { $0.isConnected && lacksEvents($0) } }

    private func lacksEvents(_ viewer: ViewerState) -> Bool {
        guard let log, viewer.isJoined, !viewer.isAhead else { return false }
        return viewer.next < log.entries.count
    }

    /// Whether the match is over, by the events so far.
    public var isOver: Bool { match.due == .over }

    /// The score of the teams, by the events so far.
    public var score: [Int] { match.score }

    /// The latest version whose events a viewer has got.
    public var version: Int { log?.version ?? 0 }
}
