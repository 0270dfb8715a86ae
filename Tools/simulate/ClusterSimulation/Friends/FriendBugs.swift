internal import JSON

/// Injects the bugs of tables of friends, by changing the messages between one player and the
/// gateway.
struct FriendBugs {
    private let bug: InjectedClusterBug
    private var keys: Int64 = 0
    private var isStalled = false

    init(_ bug: InjectedClusterBug) { self.bug = bug }

    mutating func sending(_ message: JSONValue) -> JSONValue {
        guard bug == .personForgotten, let key = message["key"]?.int else { return message }
        keys += 1
        var message = message
        message["key"] = .int(keys << 32 + Int64(key))
        return message
    }

    /// - Returns: nil if the player does not get the message.
    mutating func receiving(_ message: JSONValue, haveFaultsEnded: Bool) -> JSONValue? {
        guard bug.isOfFriends else { return message }
        var message = message
        switch (bug, message["type"]?.string) {
        case (.seatNotSent, "seat"): return .none
        case (.tokenLostWithMove, "seat") where message["token"]?.string != nil:
            message["token"] = "revoked"
        case (.foreignCardInState, "joined") where message["state"]?["phase"] == "playing":
            message["state"]?["hint"] = "AS"
        case (.standInStalls, "events") where haveFaultsEnded:
            if isStalled { return .none }
            isStalled = message["events"]?[0]?["stand_in"] == true
        default: break
        }
        return message
    }
}

extension InjectedClusterBug {
    /// Whether the bug needs tables of friends.
    var isOfFriends: Bool {
        switch self {
        case .personForgotten, .seatNotSent, .tokenLostWithMove, .foreignCardInState,
            .standInStalls, .admittedWithoutHost:
            true
        default: false
        }
    }
}
