internal import Core
internal import Gossip
internal import Link
internal import Logging
internal import NIOCore

/// The event loop of a gateway on another node.
struct LinkedGateway: GatewayPort {
    let hub: NIOLoopBound<LinkHub>
    let link: LinkID

    func deliver(_ frames: [RoomFrame]) {
        let hub = hub.value
        for batch in FrameBatch.encode(frames, view: hub.view) {
            hub.send(.rooms, batch.span.bytes, on: link)
        }
    }

    func note(_ load: ServerLoad) {
        hub.value.send(.load, load.encode().span.bytes, on: link)
    }
}

extension RoomsLoop {
    /// Gateways of this process have small numbers. Those on links get numbers from here on.
    private static let linkedGateways = 1 << 32

    private func gateway(on link: LinkID) -> GatewayID {
        GatewayID(Self.linkedGateways + Int(link.rawValue))
    }

    func take(_ event: LinkEvent) {
        hub.report(event, to: gossip)
        switch event {
        case .up(let link):
            if link.peer.purpose == .gateway {
                register(
                    gateway(on: link.id),
                    LinkedGateway(hub: NIOLoopBound(hub, eventLoop: hub.eventLoop), link: link.id))
            } else if link.peer.purpose == .scaler {
                scalers.insert(link.id)
            } else {
                comes(link)
            }
        case .down(let link, _):
            if link.peer.purpose == .gateway {
                lost(gateway(on: link.id))
            } else if scalers.remove(link.id) == nil {
                goes(link)
            }
        case .frame(let type, let payload, let link, let node):
            take(type, payload, on: link, from: node)
        }
    }

    private func comes(_ link: NodeLink) {
        let server = ServerInstance(id: link.node, instance: link.peer.instance)
        var links = peers[link.node] ?? PeerLinks(server: server)
        if links.server != server {
            if links.isConnected { lost(links.server) }
            links = PeerLinks(server: server)
        } else if links.isConnected {
            lost(server)
        }
        links.add(link.id, link.direction)
        let early = links.isConnected ? links.takeEarlyBatches() : []
        peers[link.node] = links
        guard links.isConnected else { return }
        reached(server)
        for batch in early { receive(batch.frames, from: server, view: batch.view) }
    }

    private func goes(_ link: NodeLink) {
        guard var links = peers[link.node] else { return }
        let wasConnected = links.isConnected
        guard links.remove(link.id) else { return }
        peers[link.node] = links.isEmpty ? nil : links
        if wasConnected { lost(links.server) }
    }

    func breakLinks(to peer: ServerInstance) {
        guard let links = peers[peer.id], links.server == peer else { return }
        for link in [links.dialled, links.accepted] {
            if let link { hub.closeMisbehavingLink(link, "too many frames at once") }
        }
    }

    private func take(
        _ type: FrameType, _ payload: ByteBuffer, on link: LinkID, from node: NodeID
    ) {
        do throws(WireError) {
            let bytes = payload.readableBytesSpan
            switch type {
            case .sessions:
                let batch = try FrameBatch<GatewayFrame>(decoding: bytes)
                hub.learn(batch.view, at: node, by: gossip)
                receive(batch.frames, from: gateway(on: link), view: batch.view)
            case .peers:
                let batch = try FrameBatch<PeerFrame>(decoding: bytes)
                hub.learn(batch.view, at: node, by: gossip)
                guard let server = peers[node]?.server, peers[node]?.accepted == link else {
                    return
                }
                switch peers[node]?.receive(batch) {
                case .handle: receive(batch.frames, from: server, view: batch.view)
                case .overflow:
                    hub.closeMisbehavingLink(link, "too many frames before an answer was possible")
                case .kept, nil: break
                }
            case .load:
                let load = try ServerLoad(decoding: bytes)
                lobby.note(load, of: node)
                board.note(load, of: node)
                gossip.heard(node)
            case .figures:
                let figures = try NodeFigures(decoding: bytes)
                callers[figures.id] = figures.digest
                board.figures.heard(.figures(figures))
                tellScalers(.figures, bytes, except: link)
            case .scaler:
                board.figures.heard(.scaler(try ScalerMessage(decoding: bytes)))
                tellScalers(.scaler, bytes, except: link)
            case .weight: weightFactor = try ServerWeight.decode(bytes)
            default: break
            }
        } catch {
            hub.closeMisbehavingLink(link, "\(error)")
        }
    }

    // MARK: To peers

    func send(_ frames: [PeerFrame], to peer: ServerInstance) {
        guard let links = peers[peer.id], links.server == peer, links.isConnected else { return }
        for batch in FrameBatch.encode(frames, view: hub.view) {
            hub.send(.peers, batch.span.bytes, to: peer.id)
        }
    }

    // MARK: To scalers

    /// The reports of this node, and of the nodes without rooms that report to it.
    var digests: [NodeID: NodeDigest] {
        var digests = callers
        digests[instance.id] = board.figures.own?.digest
        return digests
    }

    /// Sends this server's reports to the scalers.
    func sendToScalers(_ load: ServerLoad) {
        guard !scalers.isEmpty else { return }
        tellScalers(.load, load.encode().span.bytes)
        if let own = board.figures.own { tellScalers(.figures, own.encode().span.bytes) }
    }

    private func tellScalers(_ type: FrameType, _ payload: RawSpan, except link: LinkID? = nil) {
        for scaler in scalers where scaler != link { hub.send(type, payload, on: scaler) }
    }

    func sendToPeers(_ load: ServerLoad) {
        let bytes = load.encode()
        for (node, links) in peers where links.dialled != nil {
            hub.send(.load, bytes.span.bytes, to: node)
        }
    }
}
