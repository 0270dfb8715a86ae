internal import JSON

/// Checks `joined`: the seat, the token, and that the state agrees with the events so far.
extension MatchReferee {
    private typealias PendingState = LevelHistory.PendingState

    mutating func receivedJoined(_ message: JSONValue, by index: Int) {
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
        viewers[index].history = message["level"] == 2 ? 1 : 0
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
        restartIfNoReferenceIsLeft(in: viewers[index].history)
        catchUp()
    }

    /// Handles the frame `seat`. `OwnPlace` compares it with the events that follow.
    mutating func receivedSeat(_ message: JSONValue, by index: Int) {
        let seat = message.seat("seat")
        let token = message["token"]?.string
        if !viewers[index].hasLevelTwo { report(.level, "\(message)", index) }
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
        if let known = viewers[index].view.seat, seat != known, !viewers[index].hasLevelTwo {
            report(.joining, "seat \(seat.map(String.init) ?? "none"), expected \(known)", index)
        }
        // After a failover, the host may have moved the player before the reply to `sit`.
        if let requested = request?["seat"]?.int, seat != requested, request?["type"] != "sit" {
            report(.joining, "asked for seat \(requested): \(message)", index)
        }
        if request?["type"]?.string == "watch", seat != nil {
            report(.joining, "a spectator got a seat: \(message)", index)
        }
        // At level 2, the other viewer may not have got the frame that ends its seat yet.
        if let seat, !hasLevelTwo,
            viewers.indices.contains(where: {
                $0 != index && viewers[$0].isConnected && viewers[$0].isJoined
                    && viewers[$0].view.seat == seat
            })
        {
            report(.joining, "seat \(seat) is another connection's: \(message)", index)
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
        if histories[viewers[index].history].log == nil {
            restart(from: state, at: version, by: index)
        }
        attach(at: version, by: index)
        let seat = viewers[index].view.seat
        check(PendingState(version: version, viewer: index, seat: seat, state: state))
    }

    private mutating func attach(at version: Int, by index: Int) {
        let log = histories[viewers[index].history].log
        viewers[index].base = version
        viewers[index].isAhead = log.map { version > $0.version } ?? true
        viewers[index].next = log?.index(after: version) ?? 0
    }

    /// Compares a state with the events up to its version, at once or when another viewer has got
    /// them.
    private mutating func check(_ pending: PendingState) {
        let history = viewers[pending.viewer].history
        guard let log = histories[history].log, pending.version > log.version else {
            if let known = histories[history].past.last(where: { $0.version <= pending.version }) {
                compare(pending, with: known.match)
            } else {
                uncheckedStatesTotal += 1
            }
            return
        }
        histories[history].pendingStates.append(pending)
    }

    /// Compares the stored states of these versions with the present one.
    mutating func resolveStates(in history: Int, where isDue: (Int) -> Bool) {
        guard !histories[history].pendingStates.isEmpty else { return }
        for pending in histories[history].pendingStates where isDue(pending.version) {
            compare(pending, with: histories[history].match)
        }
        histories[history].pendingStates.removeAll { isDue($0.version) }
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
    mutating func restartIfNoReferenceIsLeft(in history: Int) {
        guard histories[history].log != nil,
            !viewers.contains(where: {
                $0.history == history && $0.isConnected && $0.isJoined && !$0.isAhead
            }),
            let first = histories[history].pendingStates.filter({ viewers[$0.viewer].isAhead })
                .min(by: { $0.version < $1.version })
        else { return }
        restart(from: first.state, at: first.version, by: first.viewer)
        histories[history].pendingStates.removeAll { $0.version <= first.version }
        catchUp()
    }

    private mutating func restart(from state: JSONValue, at version: Int, by index: Int) {
        guard let fresh = MatchState(state: state) else {
            report(.malformed, "the state is incomplete: \(state)", index)
            return
        }
        // Level 1 does not show the number of the match.
        if histories[viewers[index].history].log != nil, viewers[index].hasLevelTwo == hasLevelTwo {
            checkGap(before: fresh, at: version, by: index)
        }
        histories[viewers[index].history].restart(from: fresh, at: version)
        if viewers[index].hasLevelTwo { playedHands.skipEvents() }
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
        let known = histories[viewers[index].history].match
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
}
