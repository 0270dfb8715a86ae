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
    var history = ViewedRoom()
    private var playedHands = PlayedHands()
    /// The cards with which each seat began to play, for the latest hands.
    var dealt: [(commitment: String, cards: [Int: Set<RefereeCard>])] = []
    /// How many states came too late to be compared with the events before them.
    public private(set) var uncheckedStatesTotal = 0

    /// Whether a server may void the hand in progress and deal anew, as it does when it restores a
    /// room from a checkpoint. Otherwise that is a fault.
    public var allowsNewDeals = true
    /// The void hands that the states have shown. The points of a kot that no viewer saw can hide one.
    private var voidHands = 0
    /// How many notices `dealt_anew` the viewers got.
    public private(set) var newDealNotices = 0
    /// The seats whose players have sent `leave`.
    private var leaving: Set<Int> = []
    /// For each name, the number of its requests for a seat that got no `joined`.
    private var unconfirmedJoins: [String: Int] = [:]

    /// How many hands were dealt anew, at least.
    public var newDeals: Int { max(voidHands, min(newDealNotices, 1)) }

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
        restartIfNoReferenceIsLeft()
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
            if let log = history.log, lacksEvents(viewer) {
                let versions = log.entries[viewer.next...].map(\.version)
                report(.missedFrame, "versions \(versions) at the end", index)
            }
            for id in viewer.requests.keys.sorted() {
                let message = viewer.requests[id]?.message ?? nil
                report(.reply, "no reply to \(message)", index)
            }
        }
    }

    private mutating func report(
        _ requirement: Fault.Requirement, _ detail: String, _ viewer: Int, version: Int? = nil
    ) {
        guard faults.count < Self.faultsMax else { return }
        let version = version ?? viewers[viewer].version
        faults.append(
            Fault(requirement: requirement, viewer: viewer, version: version, detail: detail))
    }

    private mutating func report(_ findings: [Finding], _ viewer: Int, version: Int? = nil) {
        for finding in findings {
            report(finding.requirement, finding.detail, viewer, version: version)
        }
    }

    // MARK: A viewer's knowledge

    // What a simulated player needs to know, taken from the messages that it received.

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

    /// Whether another viewer has got a later version.
    public func isBehind(_ viewer: Int) -> Bool {
        viewers[viewer].version < history.version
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
        guard let log = history.log, viewer.isJoined, !viewer.isAhead else {
            return false
        }
        return viewer.next < log.entries.count
    }

    /// Whether the match is over, by the events so far.
    public var isOver: Bool { history.match.due == .over }

    /// The score of the teams, by the events so far.
    public var score: [Int] { history.match.score }

    /// The latest version whose events a viewer has got.
    public var version: Int { history.version }

    // MARK: Joining

    // Checks `joined`: the seat, the token, and that the state agrees with the events so far.

    private typealias PendingState = ViewedRoom.PendingState

    private mutating func receivedJoined(_ message: JSONValue, by index: Int) {
        let request = matchRequest(message, by: index)?.message
        guard let room = message["room"]?.string, let version = message["version"]?.int,
            let resumed = message["resumed"]?.bool, version >= 0
        else {
            report(.joining, "no room, version or resumed: \(message)", index)
            return
        }
        if let name = request?["name"]?.string { unconfirmedJoins[name]? -= 1 }
        if viewers[index].isJoined, request?["type"] != "sit" {
            report(.joining, "joined twice: \(message)", index)
        }
        viewers[index].backlog = []
        let seat = message.seat("seat")
        checkSeat(seat, message, request: request, by: index)
        if let known = viewers.compactMap(\.room).first, known != room {
            report(.joining, "room \(room), expected \(known)", index)
        }
        viewers[index].room = room
        viewers[index].isJoined = true
        viewers[index].view.place.take(seat)
        viewers[index].version = version
        if resumed {
            resume(message, at: version, by: index)
        } else {
            start(message, at: version, by: index)
        }
        viewers[index].resumeVersion = nil
        viewers[index].allowRequestsIfHost()
        restartIfNoReferenceIsLeft()
        catchUp()
    }

    /// Handles the frame `seat`. `OwnPlace` compares it with the events that follow.
    private mutating func receivedSeat(_ message: JSONValue, by index: Int) {
        let seat = message.seat("seat")
        let token = message["token"]?.string
        if (seat == nil) != (token == nil) {
            report(.ownSeat, "only one of seat and token is set: \(message)", index)
        }
        viewers[index].token = token
        viewers[index].view.take(seat)
    }

    private mutating func checkSeat(
        _ seat: Int?, _ message: JSONValue, request: JSONValue?, by index: Int
    ) {
        let token = message["token"]?.string
        if message["seat"]?.isNull != true, seat == nil {
            report(.joining, "no seat: \(message)", index)
        }
        if (seat == nil) != (token?.isEmpty != false) {
            report(.joining, "only one of seat and token is set: \(message)", index)
        }
        // After a failover, the host may have moved the player before the reply to `sit`.
        if let requested = request?["seat"]?.int, seat != requested, request?["type"] != "sit" {
            report(.joining, "asked for seat \(requested): \(message)", index)
        }
        if request?["type"]?.string == "watch", seat != nil {
            report(.joining, "a spectator got a seat: \(message)", index)
        }
        if let token, token == viewers[index].token {
            report(.joining, "the token was not renewed", index)
        }
        if let token { viewers[index].token = token }
    }

    /// Handles a `joined` after which the missed events follow.
    private mutating func resume(_ message: JSONValue, at version: Int, by index: Int) {
        if viewers[index].resumeVersion != version {
            let request = viewers[index].resumeVersion.map { "version \($0)" } ?? "nothing"
            report(.joining, "resumed at \(version), but the client requested \(request)", index)
        }
        if viewers[index].view.lacksCards {
            report(.dealing, "resumed without the cards of the seat that was taken", index)
        }
        if let state = message["state"], !state.isNull {
            report(.joining, "resumed with a state: \(message)", index)
        }
        attach(at: version, by: index)
    }

    /// Handles a `joined` with the whole state.
    private mutating func start(_ message: JSONValue, at version: Int, by index: Int) {
        guard let state = message["state"], state.members != nil else {
            report(.joining, "neither resumed nor a state: \(message)", index)
            return
        }
        if version < viewers[index].viewVersion {
            report(.versionOrder, "a state older than \(viewers[index].viewVersion)", index)
        }
        viewers[index].viewVersion = version
        let findings = viewers[index].view.adopt(state: state)
        report(findings, index)
        if history.log == nil {
            restart(from: state, at: version, by: index)
        }
        attach(at: version, by: index)
        let seat = viewers[index].view.seat
        check(PendingState(version: version, viewer: index, seat: seat, state: state))
    }

    private mutating func attach(at version: Int, by index: Int) {
        let log = history.log
        viewers[index].base = version
        viewers[index].isAhead = log.map { version > $0.version } ?? true
        viewers[index].next = log?.index(after: version) ?? 0
    }

    /// Compares a state with the events up to its version, at once or when another viewer has got
    /// them.
    private mutating func check(_ pending: PendingState) {
        guard let log = history.log, pending.version > log.version else {
            if let known = history.past.last(where: { $0.version <= pending.version }) {
                compare(pending, with: known.match)
            } else {
                uncheckedStatesTotal += 1
            }
            return
        }
        history.pendingStates.append(pending)
    }

    /// Compares the stored states of these versions with the present one.
    private mutating func resolveStates(where isDue: (Int) -> Bool) {
        guard !history.pendingStates.isEmpty else { return }
        for pending in history.pendingStates where isDue(pending.version) {
            compare(pending, with: history.match)
        }
        history.pendingStates.removeAll { isDue($0.version) }
    }

    private mutating func compare(_ pending: PendingState, with match: MatchState) {
        var found = match.differences(from: pending.state)
        if let seat = pending.seat,
            let cards = dealt.last(where: { $0.commitment == match.commitment })?.cards[seat],
            match.due == .move(.play)
        {
            let shown = Set((pending.state["cards"]?.array ?? []).compactMap { $0.string })
            let unknown = shown.subtracting(cards.map(\.description))
            let played = shown.intersection(match.playedCards.map(\.description))
            if !unknown.isEmpty { found.append("cards never dealt: \(unknown.sorted())") }
            if !played.isEmpty { found.append("cards already played: \(played.sorted())") }
        }
        for difference in found {
            report(.stateDiffers, difference, pending.viewer, version: pending.version)
        }
    }

    /// When no connected viewer has followed the events up to now, the next state that a viewer
    /// gets cannot be compared with anything. It becomes the new reference.
    private mutating func restartIfNoReferenceIsLeft() {
        guard history.log != nil,
            !viewers.contains(where: {
                $0.isConnected && $0.isJoined && !$0.isAhead
            }),
            let first = history.pendingStates.filter({ viewers[$0.viewer].isAhead })
                .min(by: { $0.version < $1.version })
        else { return }
        restart(from: first.state, at: first.version, by: first.viewer)
        history.pendingStates.removeAll { $0.version <= first.version }
        catchUp()
    }

    private mutating func restart(from state: JSONValue, at version: Int, by index: Int) {
        guard let fresh = MatchState(state: state) else {
            report(.malformed, "the state is incomplete: \(state)", index)
            return
        }
        if history.log != nil {
            checkGap(before: fresh, at: version, by: index)
        }
        history.restart(from: fresh, at: version)
        playedHands.skipEvents()
    }

    /// The seats whose players never got `joined`. They have no token, so the server frees them.
    private func unconfirmedSeats(in chart: SeatingChart) -> [Int] {
        chart.seats.indices.filter { seat in
            guard let name = chart[seat]?.name else { return false }
            return unconfirmedJoins[name, default: 0] > 0
                && !viewers.contains {
                    $0.view.seat == seat && [nil, name].contains($0.view.place.name)
                }
        }
    }

    private mutating func checkGap(before fresh: MatchState, at version: Int, by index: Int) {
        let known = history.match
        if fresh.chart.match < known.chart.match {
            report(.stateDiffers, "match \(known.chart.match) is undone", index, version: version)
        }
        guard fresh.chart.match == known.chart.match else { return }
        let released = leaving.union(unconfirmedSeats(in: known.chart))
        report(known.contradictions(in: fresh, released: released), index, version: version)
        let count = known.newDeals(before: fresh)
        guard count > 0 else { return }
        voidHands += count
        if !allowsNewDeals { report(.newDeal, "hand \(fresh.hand ?? 0)", index, version: version) }
    }

    // MARK: Events

    // Checks `events`: in order for each viewer, the same for all viewers, and by the rules.

    private mutating func receivedEvents(_ message: JSONValue, by index: Int) {
        guard let version = message["version"]?.int, let events = message["events"]?.array,
            !events.isEmpty
        else {
            report(.malformed, "no version or no events: \(message)", index)
            return
        }
        guard viewers[index].isJoined else {
            report(.joining, "events before joined: \(message)", index)
            return
        }
        guard version > viewers[index].version else {
            report(.versionOrder, "\(version) after \(viewers[index].version)", index)
            return
        }
        viewers[index].version = version
        if version <= viewers[index].confirmedVersion {
            report(.okBeforeFrame, "an ok at \(viewers[index].confirmedVersion) came first", index)
        }
        for event in events { checkLeak(event, by: index) }
        if version > viewers[index].viewVersion {
            viewers[index].viewVersion = version
            let dealt = viewers[index].view.dealt
            let findings = viewers[index].view.apply(frame: events)
            report(findings, index)
            if viewers[index].view.dealt != dealt { checkDealtCards(by: index) }
            viewers[index].allowRequestsIfHost()
        }
        let frame = PublicFrame(version: version, events: events)
        if frame.events.isEmpty {
            report(.dealing, "cards without a deal or a trump: \(message)", index)
        } else if viewers[index].isAhead {
            viewers[index].backlog.append(frame)
        } else {
            compare(frame, by: index)
            catchUp()
        }
    }

    /// Compares a frame with what the other viewers got. If this viewer is the first to get this
    /// version, the events are checked against the rules.
    private mutating func compare(_ frame: PublicFrame, by index: Int) {
        // A copy of the log must not be alive in `extend`, which would then copy all entries.
        if isNew(frame, for: index) { extend(frame, by: index) }
    }

    /// Compares a frame with the log, and returns whether it is newer than all frames there.
    private mutating func isNew(_ frame: PublicFrame, for index: Int) -> Bool {
        guard let log = history.log, frame.version > log.floor else {
            return false
        }
        let missed = log.entries.dropFirst(viewers[index].next)
            .prefix(while: { $0.version < frame.version }).map(\.version)
        let next = viewers[index].next + missed.count
        if !missed.isEmpty {
            report(.missedFrame, "versions \(missed)", index, version: frame.version)
        }
        viewers[index].next = next
        guard frame.version <= log.version else { return true }
        guard next < log.entries.count, log.entries[next].version == frame.version else {
            let text = "no other viewer got \(frame.events)"
            report(.extraFrame, text, index, version: frame.version)
            return false
        }
        if log.entries[next].digest != frame.digest {
            let text = "the other viewers got other events than \(frame.events)"
            report(.differingEvents, text, index, version: frame.version)
        }
        viewers[index].next = next + 1
        return false
    }

    /// Applies a frame that no viewer has got before, and adds it to the log.
    private mutating func extend(_ frame: PublicFrame, by index: Int) {
        resolveStates { $0 < frame.version }
        let findings = history.append(frame) + playedHands.apply(frame.events)
        report(findings, index, version: frame.version)
        viewers[index].next = history.log?.entries.count ?? 0
        resolveStates { $0 <= frame.version }
    }

    /// Compares the stored frames of viewers who joined at a later version than the log had, once
    /// the log has reached that version.
    private mutating func catchUp() {
        var progressed = true
        while progressed {
            progressed = false
            for index in viewers.indices where viewers[index].isAhead {
                guard let log = history.log,
                    viewers[index].base <= log.version
                else { continue }
                viewers[index].isAhead = false
                viewers[index].next = log.index(after: viewers[index].base)
                let backlog = viewers[index].backlog
                viewers[index].backlog = []
                for frame in backlog { compare(frame, by: index) }
                progressed = true
            }
        }
    }

    /// Checks that no card was dealt to two seats.
    private mutating func checkDealtCards(by index: Int) {
        let view = viewers[index].view
        guard let seat = view.seat, let commitment = view.commitment, let cards = view.dealt
        else { return }
        if !dealt.contains(where: { $0.commitment == commitment }) {
            dealt = dealt.suffix(2) + [(commitment, [:])]
        }
        guard let hand = dealt.lastIndex(where: { $0.commitment == commitment }),
            dealt[hand].cards[seat] != cards
        else { return }
        for (other, others) in dealt[hand].cards {
            let shared = cards.intersection(others)
            if other == seat || !shared.isEmpty {
                let text = "\(seat) and \(other) were dealt \(shared.map(\.description).sorted())"
                report(.privateCards, text, index)
            }
        }
        dealt[hand].cards[seat] = cards
    }

    /// Checks that an event has cards only in the fields that the protocol defines for them.
    private mutating func checkLeak(_ event: JSONValue, by index: Int) {
        for member in event.members ?? [] where member.value.holdsCard {
            switch (event["type"]?.string, member.key) {
            case ("played", "card"), ("hakem", "draw"), ("cards", "cards"), ("hand", "reveal"),
                ("redeal", "cards"), ("burned", "card"), ("offer", "card"),
                ("said", "text"), ("emoted", "emote"), ("seated", "name"), (_, "type"):
                break
            default: report(.leak, "\(member.key) in \(event)", index)
            }
        }
    }

    // MARK: Replies

    // Checks replies: exactly one for each id, after the events of its version, and with the right
    // content.

    /// The error codes whose reason can be checked with the cards of the viewer.
    private static let checkable: Set = [
        "not_your_turn", "not_the_hakem", "card_not_in_hand", "must_follow_suit", "not_allowed",
    ]

    /// The messages that a hosted table accepts only from its host.
    private static let hostMessages: Set = ["arrange", "options", "remove", "start", "bots"]

    /// The viewer sent a message.
    public mutating func sent(_ message: JSONValue, by index: Int) {
        if message["type"]?.string == "resume" {
            viewers[index].resumeVersion = message["version"]?.int
        }
        if message["type"] == "leave", let seat = viewers[index].view.seat { leaving.insert(seat) }
        guard let id = message["id"]?.int, id > viewers[index].lastID else { return }
        viewers[index].lastID = id
        if let name = message["name"]?.string { unconfirmedJoins[name, default: 0] += 1 }
        var refusals = viewers[index].view.refusals(of: message)
        // An earlier request of the same type may end the turn before this one arrives.
        let isBusy = viewers[index].requests.values.contains {
            $0.message["type"]?.string == message["type"]?.string
        }
        if isBusy { refusals.formUnion(Self.checkable) }
        let place = viewers[index].view.place
        let needsHost =
            place.chart.isHosted && Self.hostMessages.contains(message["type"]?.string ?? "")
        viewers[index].requests[id] = ViewerState.Request(
            message: message, refusals: refusals, lacksHost: needsHost && !place.isHost)
    }

    private mutating func receivedReply(_ message: JSONValue, _ type: String, by index: Int) {
        let request = matchRequest(message, by: index)
        switch type {
        case "ok": receivedOK(message, request: request, by: index)
        case "error":
            guard let code = message["code"]?.string, message["message"]?.string != nil else {
                return report(.malformed, "no code or message: \(message)", index)
            }
            guard let request, Self.checkable.contains(code) else { return }
            let refusals = viewers[index].view.refusals(of: request.message)
            if !request.refusals.union(refusals).contains(code) {
                report(.wrongRefusal, "\(code) to \(request.message)", index)
            }
        case "replay":
            if let finding = playedHands.check(replay: message["events"]?.array ?? []) {
                report([finding], index)
            }
        case "queued" where message["position"]?.int == nil:
            report(.malformed, "no position: \(message)", index)
        case "pong" where message["time_ms"]?.int == nil:
            report(.malformed, "no time: \(message)", index)
        default: break
        }
    }

    private mutating func receivedOK(
        _ message: JSONValue, request: ViewerState.Request?, by index: Int
    ) {
        guard let version = message["version"]?.int else {
            return report(.malformed, "no version: \(message)", index)
        }
        if request?.lacksHost == true {
            report(
                .host, "\(request?.message ?? nil) was accepted from a player who is not the host",
                index)
        }
        // The version may have no events. A late frame is reported when it arrives.
        viewers[index].confirmedVersion = max(viewers[index].confirmedVersion, version)
        if let card = request?.message.card("card"), request?.message["type"]?.string == "play",
            !viewers[index].view.ownPlayed.joined().contains(card)
        {
            report(.okWithoutMove, "\(message) to \(request?.message ?? nil)", index)
        }
    }

    /// The request that a message replies to. It expects no other reply then.
    private mutating func matchRequest(_ message: JSONValue, by index: Int) -> ViewerState.Request?
    {
        guard let value = message["re"], !value.isNull else { return nil }
        guard let id = value.int, let request = viewers[index].requests[id] else {
            report(.reply, "reply to an unknown or answered request: \(message)", index)
            return nil
        }
        viewers[index].requests[id] = nil
        return request
    }
}

extension JSONValue {
    fileprivate var holdsCard: Bool {
        switch self {
        case .string(let text): RefereeCard(text) != nil
        case .array(let elements): elements.contains(where: \.holdsCard)
        case .object(let members): members.contains { $0.value.holdsCard }
        default: false
        }
    }
}
