import JSON

/// What a player must do on a turn, with its name in the protocol.
enum TurnAction: String {
    case trump, discard, draw, play

    /// The action of a `turn` event, or of the turn in a `state`.
    init?(in value: JSONValue) {
        if let name = value["action"]?.string {
            self.init(rawValue: name)
            return
        }
        switch value["phase"]?.string {
        case "choosing_trump": self = .trump
        case "playing": self = .play
        default: return nil
        }
    }
}
