public import Core
internal import Gossip
public import Link

/// Sends the frames of a gateway's event loop to the servers, once per tick.
///
/// Called on that loop. An implementation MUST keep the order of the frames to one server, or
/// report the link as down.
public protocol ServerPort {
    func send(_ frames: [GatewayFrame], to node: NodeID)
}
