public import JSON

/// Checks replies: exactly one for each id, after the events of its version, and with the right
/// content.
extension MatchReferee {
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

    mutating func receivedReply(_ message: JSONValue, _ type: String, by index: Int) {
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
        // A player who left does not get the event about it.
        let hasLeft = request?.message["type"]?.string == "leave"
        if request?.lacksHost == true {
            report(
                .host, "\(request?.message ?? nil) was accepted from a player who is not the host",
                index)
        }
        // At level 2 the version may have no events. A late frame is reported when it arrives.
        viewers[index].confirmedVersion = max(viewers[index].confirmedVersion, version)
        if version > viewers[index].version, !hasLeft, !hasLevelTwo {
            report(.okBeforeFrame, "\(message) after version \(viewers[index].version)", index)
        }
        if let card = request?.message.card("card"), request?.message["type"]?.string == "play",
            !viewers[index].view.ownPlayed.joined().contains(card)
        {
            report(.okWithoutMove, "\(message) to \(request?.message ?? nil)", index)
        }
    }

    /// The request that a message replies to. It expects no other reply then.
    mutating func matchRequest(_ message: JSONValue, by index: Int) -> ViewerState.Request? {
        guard let value = message["re"], !value.isNull else { return nil }
        guard let id = value.int, let request = viewers[index].requests[id] else {
            report(.reply, "reply to an unknown or answered request: \(message)", index)
            return nil
        }
        // After `quick`, `queued` comes with each new position, until the player gets a seat.
        if message["type"] != "queued" || request.message["type"] == "sit" {
            viewers[index].requests[id] = nil
        }
        return request
    }
}
