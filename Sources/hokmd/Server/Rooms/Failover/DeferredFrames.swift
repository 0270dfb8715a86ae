internal import Link
internal import RoomMessages

/// Frames from nodes that have a newer view than this server. They wait until this server has
/// installed that view.
struct DeferredFrames {
    struct PeerEntry {
        let peer: ServerInstance
        let view: UInt64
        let frame: PeerFrame
    }

    struct GatewayEntry {
        let gateway: GatewayID
        let view: UInt64
        let frame: GatewayFrame
    }

    private var fromPeers: [PeerEntry] = []
    private var fromGateways: [GatewayEntry] = []

    /// More frames than the servers of a cluster send while one view is being installed.
    private static let peerFramesMax = 65_536
    /// The rejoins of all players of a very large server that has failed.
    private static let gatewayFramesMax = 131_072

    /// - Returns: false if there is no space left.
    mutating func add(_ frame: PeerFrame, from peer: ServerInstance, view: UInt64) -> Bool {
        guard fromPeers.count < Self.peerFramesMax else { return false }
        fromPeers.append(PeerEntry(peer: peer, view: view, frame: frame))
        return true
    }

    /// - Returns: false if there is no space left. Then all frames of the session are dropped: it
    ///   attaches again and resends them.
    mutating func add(_ frame: GatewayFrame, from gateway: GatewayID, view: UInt64) -> Bool {
        guard fromGateways.count < Self.gatewayFramesMax else {
            fromGateways.removeAll { $0.frame.session == frame.session }
            return false
        }
        fromGateways.append(GatewayEntry(gateway: gateway, view: view, frame: frame))
        return true
    }

    mutating func removeAll(from peer: ServerInstance) {
        fromPeers.removeAll { $0.peer == peer }
    }

    mutating func removeAll(from gateway: GatewayID) {
        fromGateways.removeAll { $0.gateway == gateway }
    }

    /// Returns the peers' frames of this view, and drops their frames of older views.
    mutating func takePeerFrames(of view: UInt64) -> [PeerEntry] {
        let frames = fromPeers
        fromPeers = frames.filter { $0.view > view }
        return frames.filter { $0.view == view }
    }

    /// Returns all frames from gateways, including frames of views that are still newer.
    mutating func takeGatewayFrames() -> [GatewayEntry] {
        defer { fromGateways = [] }
        return fromGateways
    }
}
