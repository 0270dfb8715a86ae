internal import JSON

/// The end of a match as a player saw it.
struct Sighting: Equatable {
    let room: String
    /// Nil for a match that the site has not ordered.
    let id: String?
    let reason: String
    var score: JSONValue?
    var winner: JSONValue?
    /// That of the last hand.
    var seed: JSONValue?

    func agrees(with result: JSONValue) -> Bool {
        guard result["room"]?.string == room, result["reason"]?.string == reason else {
            return false
        }
        let lastSeed = result["hands"]?.array?.last?["seed"]
        return (id == nil || result["id"]?.string == id)
            && (score == nil || score == result["score"])
            && (winner == nil || winner == result["winner"]) && (seed == nil || seed == lastSeed)
    }

    static func find(in message: JSONValue, room: String, id: String?) -> Sighting? {
        var sighting = Sighting(room: room, id: id, reason: "completed")
        switch message["type"]?.string {
        case "events":
            let events = message["events"]?.array ?? []
            guard let end = events.first(where: { $0["type"] == "match" }) else { return nil }
            sighting.score = end["score"]
            sighting.winner = end["winner"]
            sighting.seed = events.first { $0["type"] == "hand" }?["reveal"]?["seed"]
        case "joined" where message["state"]?["phase"] == "over":
            sighting.score = message["state"]?["score"]
        case "notice":
            guard let code = message["code"]?.string,
                ["forfeit", "no_show", "abandoned", "cancelled"].contains(code)
            else { return nil }
            return Sighting(room: room, id: id, reason: code)
        default: return nil
        }
        return sighting
    }

}
