internal import Game
internal import Link
internal import PlayerProtocol

// Applies a site's token to the messages of a player. The token is checked once, with the request
// for a place, so its expiry ends no match.
extension SessionMachine {
    /// Sets the user and the name in a message, as the token states them.
    mutating func identify(
        _ message: inout PlayerMessage, by authenticator: Authenticator, wallClock: Int64
    ) throws(AuthRefusal) {
        switch (message.body, state) {
        case (.create, .fresh), (.join, .fresh), (.quick, .fresh), (.watch, .fresh):
            let holder = try authenticator.admit(message.auth, unixSeconds: Int(wallClock / 1_000))
            message.profile.user = holder?.user
            signedName = holder?.name.flatMap(Self.playerName)
            message.profile.spectatorName = message.profile.spectatorName.map { signedName ?? $0 }
            if let own = message.body.name {
                message.body.name = signedName ?? (own.isEmpty ? neutralName : own)
            }
        case (.resume, .fresh): signedName = nil
        case (.input(.table(.sit(_, let own, _))), _) where profile.user != nil:
            // Without a name, the `sit` of a player changes his seat.
            if own != nil || enteredAsSpectator {
                message.body.name = signedName ?? own ?? neutralName
            }
        default: break
        }
    }

    /// The name of a user who has no usable one. It tells nothing about the user's ID.
    var neutralName: String { "Player \(100 + id.rawValue % 900)" }

    private var enteredAsSpectator: Bool {
        switch state {
        case .attaching(let attaching): attaching.attach == .watch
        case .joined(let joined): joined.membership.viewer == .spectator
        case .rejoining(let rejoining): rejoining.membership.viewer == .spectator
        case .fresh, .queued, .closed: false
        }
    }

    /// Makes a valid name of a token's, which its user may be unable to change.
    ///
    /// - Returns: `nil` if nothing visible remains.
    static func playerName(_ claim: String) -> String? {
        let allowed = claim.unicodeScalars.lazy
            .map { $0.properties.isWhitespace ? " " : $0 }
            .filter { PlayerText.checkedName("a\($0)a") != nil }
            .drop { $0 == " " }
        return PlayerText.checkedName(claim)
            ?? PlayerText.checkedName(
                String(
                    String.UnicodeScalarView(allowed.prefix(PlayerText.nameLengthRange.upperBound)))
            )
    }
}

extension PlayerMessage.Body {
    /// The player's name, in the messages that have one.
    var name: String? {
        get {
            switch self {
            case .create(let name, _), .join(_, let name, _), .quick(let name): name
            case .input(.table(.sit(_, let name, _))): name
            case .resume, .watch, .input, .ping, .visit: nil
            }
        }
        set {
            guard let name = newValue else { return }
            switch self {
            case .create(_, let options): self = .create(name: name, options)
            case .join(let room, _, let seat): self = .join(room, name: name, seat)
            case .quick: self = .quick(name: name)
            case .input(.table(.sit(let seat, _, let picture))):
                self = .input(.table(.sit(seat, name: name, picture: picture)))
            case .resume, .watch, .input, .ping, .visit: break
            }
        }
    }
}
