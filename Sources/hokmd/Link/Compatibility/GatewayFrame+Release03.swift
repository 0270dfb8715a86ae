package import PlayerProtocol
internal import Requests

extension GatewayFrame {
    /// The frame for a node without `Capabilities.taggedRequests`.
    ///
    /// A gateway refuses the requests that such a node lacks. One that was pending already when the
    /// node came gets the error of a hand that does not exist.
    public var forRelease03: Self {
        switch self {
        case .attach(let session, let id, let room, let attach, let profile):
            .attach(session, id: id, room, attach, profile.forRelease03)
        case .seek(let session, let id, let name, let wasFull, let user, let preferences):
            .seek(
                session, id: id, name: name, wasFull: wasFull, user: user?.forRelease03,
                preferences: preferences)
        case .input, .detach, .withdraw, .abandon, .echo:
            mappingRequest { $0.forRelease03 ?? .replay(hand: RoomRequest.handMax) }
        }
    }

    /// Needed for all gateways: a new process resends the inputs that it got in a handover.
    public var fromRelease03: Self { mappingRequest { $0.fromRelease03 } }

    private func mappingRequest(_ change: (RoomRequest) -> RoomRequest) -> Self {
        guard case .input(let session, let id, let room, let index, .table(let request)) = self
        else { return self }
        return .input(session, id: id, room, index: index, .table(change(request)))
    }
}

extension ClientProfile {
    package var forRelease03: Self {
        var profile = self
        profile.user = user?.forRelease03
        return profile
    }
}

extension SignedUser {
    /// Without the claims that this release can't read.
    fileprivate var forRelease03: Self { Self(id: id, pool: pool, party: party, rating: rating) }
}
