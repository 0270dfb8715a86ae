internal import Requests

extension GatewayFrame {
    /// The frame for a node without `Capabilities.taggedRequests`.
    ///
    /// A gateway refuses the requests that such a node lacks. One that was pending already when the
    /// node came gets the error of a hand that does not exist.
    public var forRelease03: Self {
        mappingRequest { $0.forRelease03 ?? .replay(hand: RoomRequest.handMax) }
    }

    /// Needed for all gateways: a new process resends the inputs that it got in a handover.
    public var fromRelease03: Self { mappingRequest { $0.fromRelease03 } }

    private func mappingRequest(_ change: (RoomRequest) -> RoomRequest) -> Self {
        guard case .input(let session, let id, let room, let index, .table(let request)) = self
        else { return self }
        return .input(session, id: id, room, index: index, .table(change(request)))
    }
}
