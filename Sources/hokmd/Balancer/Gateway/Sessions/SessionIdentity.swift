internal import Game
internal import PlayerProtocol
internal import RoomMessages

/// Who the player of a session is. It applies a site's token to the player's messages. The token is
/// checked once, with the request for a place, so its expiry ends no match.
struct SessionIdentity: Equatable {
    let session: SessionID
    /// What the client sent about itself with its latest request for a place.
    var profile = ClientProfile()
    /// The name in the token of `profile.user`, if it has one.
    var signedName: String?

    /// Sets the user and the name in a message, as the token states them.
    mutating func identify(
        _ message: inout PlayerMessage, in state: SessionState, by authenticator: Authenticator,
        wallClock: Int64
    ) throws(RefusedToken) {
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
            if own != nil || state.isSpectating {
                message.body.name = signedName ?? own ?? neutralName
            }
        default: break
        }
    }

    /// Has a message checked, and replaces a refused name that the player did not choose.
    ///
    /// - Returns: the error with which the message is refused.
    func screen(
        _ message: inout PlayerMessage, by screen: (PlayerMessage.Body, ClientProfile) -> ErrorCode?
    ) -> ErrorCode? {
        if case .watch = message.body, let name = message.profile.spectatorName,
            screen(.input(.table(.sit(nil, name: name, picture: 0))), ClientProfile()) != nil
        {
            // A name under which the spectator could not sit is not shown. Watching needs none.
            message.profile.spectatorName = signedName == nil ? nil : neutralName
        }
        var refusal = screen(message.body, message.profile)
        if refusal == .nameRefused, signedName != nil {
            // The user could not send another name.
            message.body.name = neutralName
            refusal = screen(message.body, message.profile)
        }
        return refusal
    }

    /// The name of a user who has no usable one. It tells nothing about the user's ID.
    private var neutralName: String { "Player \(100 + session.rawValue % 900)" }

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

extension SessionState {
    fileprivate var isSpectating: Bool {
        switch self {
        case .attaching(let attaching): attaching.attach == .watch
        case .joined(let joined): joined.membership.viewer == .spectator
        case .rejoining(let rejoining): rejoining.membership.viewer == .spectator
        case .fresh, .queued, .closed: false
        }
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
