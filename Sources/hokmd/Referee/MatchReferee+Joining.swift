import JSON

/// Checks `joined`: the seat, the token, and that the state agrees with the events so far.
extension MatchReferee {
    mutating func receivedJoined(_ message: JSONValue, by index: Int) {
        let request = matchRequest(message, by: index)?.message
        guard let room = message["room"]?.string, let version = message["version"]?.int,
            let resumed = message["resumed"]?.bool, version >= 0
        else {
            report(.joining, "no room, version or resumed: \(message)", index)
            return
        }
        if viewers[index].isJoined { report(.joining, "joined twice: \(message)", index) }
        let seat = message.seat("seat")
        checkSeat(seat, message, request: request, by: index)
        if let known = viewers.compactMap(\.room).first, known != room {
            report(.joining, "room \(room), expected \(known)", index)
        }
        viewers[index].room = room
        viewers[index].isJoined = true
        viewers[index].view.seat = seat
        viewers[index].version = version
        if resumed {
            resume(message, at: version, by: index)
        } else {
            start(message, at: version, by: index)
        }
        viewers[index].resumeVersion = nil
        restartIfNoReferenceIsLeft()
        catchUp()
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
        if let known = viewers[index].view.seat, seat != known {
            report(.joining, "seat \(seat.map(String.init) ?? "none"), expected \(known)", index)
        }
        if let requested = request?["seat"]?.int, seat != requested {
            report(.joining, "asked for seat \(requested): \(message)", index)
        }
        if request?["type"]?.string == "watch", seat != nil {
            report(.joining, "a spectator got a seat: \(message)", index)
        }
        if let seat,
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
        viewers[index].viewVersion = version
        let findings = viewers[index].view.adopt(state: state)
        report(findings, index)
        if log == nil { restart(from: state, at: version, by: index) }
        attach(at: version, by: index)
        check(PendingState(version: version, viewer: index, state: state))
    }

    private mutating func attach(at version: Int, by index: Int) {
        viewers[index].base = version
        viewers[index].isAhead = log.map { version > $0.version } ?? true
        viewers[index].next = log?.index(after: version) ?? 0
    }

    /// Compares a state with the events up to its version, at once or when another viewer has got
    /// them.
    private mutating func check(_ pending: PendingState) {
        guard let log, pending.version > log.version else {
            if let known = past.last(where: { $0.version <= pending.version }) {
                compare(pending, with: known.match)
            } else {
                uncheckedStatesTotal += 1
            }
            return
        }
        pendingStates.append(pending)
    }

    /// Compares the stored states of these versions with the present one.
    mutating func resolveStates(where isDue: (Int) -> Bool) {
        guard !pendingStates.isEmpty else { return }
        for pending in pendingStates where isDue(pending.version) { compare(pending, with: match) }
        pendingStates.removeAll { isDue($0.version) }
    }

    private mutating func compare(_ pending: PendingState, with match: MatchState) {
        var found = match.differences(from: pending.state)
        if let seat = viewers[pending.viewer].view.seat, let hand = match.hand,
            let cards = dealt[hand]?[seat], match.due == .play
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
    mutating func restartIfNoReferenceIsLeft() {
        guard log != nil,
            !viewers.contains(where: { $0.isConnected && $0.isJoined && !$0.isAhead }),
            let first = pendingStates.filter({ viewers[$0.viewer].isAhead })
                .min(by: { $0.version < $1.version })
        else { return }
        restart(from: first.state, at: first.version, by: first.viewer)
        pendingStates.removeAll { $0.version <= first.version }
        catchUp()
    }

    private mutating func restart(from state: JSONValue, at version: Int, by index: Int) {
        guard let fresh = MatchState(state: state) else {
            report(.malformed, "the state is incomplete: \(state)", index)
            return
        }
        if log == nil { log = RoomLog(from: version) } else { log?.restart(from: version) }
        if fresh.score[0] < match.score[0] || fresh.score[1] < match.score[1] {
            report(.stateDiffers, "the score fell from \(match.score)", index, version: version)
        }
        match = fresh
        // The states before cannot be compared with later ones, since the events in between are
        // unknown.
        past = []
        storeState(at: version)
    }
}
