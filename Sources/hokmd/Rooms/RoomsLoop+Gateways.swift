internal import DequeModule
internal import Game
internal import Link
internal import NIOCore

/// An event of a gateway.
enum GatewayEvent {
    case frame(GatewayFrame, from: GatewayID, view: UInt64)
    case loss(of: GatewayID)
}

extension RoomsLoop {
    /// - Parameter number: the gateway's view; 0 for gateways of this process.
    func receive(_ frames: [GatewayFrame], from gateway: GatewayID, view number: UInt64 = 0) {
        backlog.append(contentsOf: frames.lazy.map { .frame($0, from: gateway, view: number) })
        if !isBehind { takeBacklog() }
    }

    /// Handles the loss of a gateway. Its earlier frames still count: it does not resend a player's
    /// last input.
    func lost(_ gateway: GatewayID) {
        gateways[gateway] = nil
        backlog.append(.loss(of: gateway))
        if !isBehind { takeBacklog() }
    }

    /// After a failure thousands of players may return at once, each for all events that he missed.
    /// A turn that handled all of them would leave the links silent until they time out.
    private static let turnMax = TimeAmount.milliseconds(50)
    /// The loop reads its sockets only when no task is due.
    private static let pause = TimeAmount.milliseconds(1)

    private func takeBacklog() {
        let (now, wallClock, end) = (clock.now, clock.wallSeconds, NIODeadline.now() + Self.turnMax)
        repeat {
            switch backlog.popFirst() {
            case .frame(let frame, let gateway, let view)?:
                take(frame, from: gateway, view: view, now: now, wallClock: wallClock)
            case .loss(let gateway)?:
                ask { $0.lost(gateway, using: &$1) }
                host.lost(gateway, now: now)
            case nil: break
            }
        } while !backlog.isEmpty && NIODeadline.now() < end
        isBehind = !backlog.isEmpty
        finishTurn(now)
        guard isBehind else { return }
        // Scheduled after this turn's writes, which may take longer than the pause.
        loop.assumeIsolated().execute {
            self.loop.assumeIsolated().scheduleTask(in: Self.pause) { self.takeBacklog() }
        }
    }

    private func take(
        _ frame: GatewayFrame, from gateway: GatewayID, view: UInt64, now: Milliseconds,
        wallClock: UInt64
    ) {
        switch frame {
        case .seek(let session, let id, _, let wasFull):
            guard isLobbyHere else {
                outgoing[gateway, default: []].append(.moved(session))
                return
            }
            ask { $0.seek(session, of: gateway, id: id, wasFull: wasFull, using: &$1) }
        case .abandon(let session):
            ask { $0.abandon(session, of: gateway, using: &$1) }
        case .echo(let session, _, let isBinary, let payload):
            outgoing[gateway, default: []].append(.echoed(session, isBinary: isBinary, payload))
        case .attach, .input, .detach, .withdraw:
            host.receive(frame, from: gateway, view: view, now: now, wallClock: wallClock)
        }
    }
}
