public import Core
public import Game
public import Gossip
public import Link
public import RoomMessages
public import StoreMessages

/// What the caller of `RoomServer` has to carry out. Large and rare cases are `indirect`, so that
/// the frequent ones are cheap to move.
public enum RoomServerEffect: Equatable, Sendable {
    /// How frames reach a gateway.
    public enum GatewayRoute: Equatable, Sendable {
        /// The gateway is in this process.
        case local(GatewayID)
        case link(LinkID)
        /// The gateway is not connected any more, so the frames are dropped.
        case disconnected
    }

    // MARK: Sending

    case sendToGateway(FrameBatch<RoomFrame>, GatewayRoute)
    case sendToPeer(FrameBatch<PeerFrame>, ServerInstance, on: LinkID)
    case sendToStore(FrameBatch<StoreFrame>, on: LinkID)
    /// Answers the `MatchRequest` with this ticket.
    indirect case answer(ticket: UInt64, MatchAnswer)
    /// Sends a frame that is encoded already.
    case send(FrameType, [UInt8], on: LinkID)
    /// Closes a link whose peer misbehaved. The peer resends its frames on the next one.
    case closeLink(LinkID, reason: String)

    // MARK: Work

    /// Call `processBacklog`: at once, or after the sockets were served.
    case processBacklog(afterPause: Bool)
    /// Find a strong bot's move outside of the event loop, and return it with `botMoved`.
    indirect case findBotMove(BotMoveRequest)
    case cancelBotMove(RoomCode)

    // MARK: Gossip

    /// This server can take rooms, or has a new role or pace: announce `RoomServer.readiness`.
    case ready
    /// That node has a newer view.
    case fetchView(UInt64, from: NodeID)
    /// A report of that node has arrived, so the node is alive.
    case confirmAlive(NodeID)

    // MARK: Other parts of this process

    indirect case sendLoadToLocalGateway(NodeReport.Load, GatewayID)
    indirect case sendToLocalScaler(ScalerMessage)
    indirect case storeLoad(NodeReport.Load, of: NodeID)
    indirect case storeNodeReport(NodeReport)

    // MARK: Log and metrics

    case installedView(UInt64, rooms: Int)
    case adoptedInstance(UInt64, rooms: Int)
    /// A server sent more frames than this one can store.
    case peerOverflowed(NodeID)
    indirect case nameReported(String, in: RoomCode)
    indirect case brokeInvariant(RoomCode, rule: String)
    /// A copy or the stored record of this room can't be decoded.
    case unreadable(RoomCode, isStored: Bool)
    case committed(after: Duration, endsPause: Bool)
    /// The time from the loss of a room's owner to the first commit on this server.
    case failedOver(after: Duration)
    indirect case note(RoomNote)
}

/// The state and the weight that a server announces by gossip once it can take rooms.
public struct ServerReadiness: Equatable, Sendable {
    let isOnStandby: Bool
    let rampSteps: UInt8
    /// Nil keeps the weight that the server started with.
    let weight: UInt32?

    /// Changes the server's own metadata. A draining server keeps its state and its weight.
    public func apply(to metadata: inout Metadata) {
        metadata.rampSteps = rampSteps
        guard metadata.state != .draining else { return }
        metadata.state = isOnStandby ? .warming : .ready
        if let weight { metadata.capacity = weight }
    }
}
