import Core
import Game
import Gossip
import Link
import PlayerProtocol
import RoomMessages
import Testing

@testable import Gateway

/// Tests that a gateway repeats the requests that had no answer when their server failed.
@Suite struct ArrivingTests {
    /// Found by cluster seed 987031423386: the server had stored the room, and restarted.
    @Test(arguments: [false, true])
    func `an unanswered create is never repeated under its code`(isMoved: Bool) throws {
        var bench = TableBench()
        let first = try #require(asked(bench.player(#"{"type":"create","id":1,"name":"Ana"}"#)))
        #expect(
            (isMoved ? bench.server(first.node, .moved(bench.id)) : bench.down(first.node)) == [])
        let events = isMoved ? bench.after(.seconds(1)) : bench.up(first.node)
        #expect(events.first == .to(first.node, .withdraw(bench.id, first.room)))
        let second = try #require(asked(events.suffix(1)))
        #expect(second.room != first.room && events.count == 2)
    }

    @Test func `an unanswered request for a new quick table is repeated as one for a seat`() {
        let host = lobby == anna ? berta : anna
        let room = TableBench.code(of: host)
        var bench = TableBench()
        _ = bench.player(#"{"type":"quick","id":4,"name":"Ana"}"#)
        _ = bench.server(lobby, .matched(bench.id, room, isNew: true))
        #expect(bench.down(host) == [])
        let attach = Attach.quick(name: "Ana", isNew: false)
        #expect(bench.up(host) == [.to(host, .attach(bench.id, id: 4, room, attach))])
    }

    /// Found by cluster seed 240653284078: the second server got the request in a view without the first.
    @Test func `another owner is asked for another code, and only its answer counts`() throws {
        var bench = TableBench()
        let first = try #require(asked(bench.player(#"{"type":"create","id":1,"name":"Ana"}"#)))
        let events = bench.install(view(2, [anna, berta], draining: [first.node]))
        let second = try #require(asked(events.suffix(1)))
        #expect(second.room != first.room && second.node != first.node)
        let attached = Attached(room: second.room, seat: Seat(0), roomInstance: 7, version: 1)
        let answer = RoomFrame.attached(bench.id, attached, message: [1])
        #expect(bench.server(first.node, answer) == [])
        #expect(bench.server(second.node, answer, answer) == [.player(.watchPresence), .send([1])])
    }

    /// Found by cluster seed 8803046: a server had created the room and was cut off, another server
    /// created the room again under the same code, and each sent new players to its own.
    /// No owner waits for the copies of a server outside of the view, even if the gateway reaches it.
    @Test(arguments: [false, true])
    func `a room that a removed server may have created gets another code`(isReachable: Bool) throws
    {
        var bench = TableBench()
        let first = try #require(asked(bench.player(#"{"type":"create","id":1,"name":"Ana"}"#)))
        if !isReachable { #expect(bench.down(first.node) == []) }
        let other = first.node == anna ? berta : anna
        let events = bench.install(view(2, [other]))
        #expect(events.first == .to(other, .withdraw(bench.id, first.room)))
        let second = try #require(asked(events.suffix(1)))
        #expect(second.node == other && second.room != first.room && events.count == 2)
    }

    @Test func `a late answer for a withdrawn room gives no seat`() throws {
        var bench = TableBench()
        let first = try #require(asked(bench.player(#"{"type":"create","id":1,"name":"Ana"}"#)))
        _ = bench.down(first.node)
        let other = first.node == anna ? berta : anna
        let second = try #require(asked(bench.install(view(2, [other])).suffix(1)))
        let seated: [TableBench.Event] = [.player(.watchPresence), .send([1])]
        for (room, events) in [(first.room, []), (second.room, seated)] {
            let attached = Attached(room: room, seat: Seat(0), roomInstance: 7, version: 1)
            #expect(bench.server(other, .attached(bench.id, attached, message: [1])) == events)
        }
    }

    /// The server that was cut off may bring the room back, to its owner in any later view.
    @Test func `an unconfirmed seat is withdrawn in every view for ten minutes`() throws {
        var bench = TableBench()
        let first = try #require(asked(bench.player(#"{"type":"create","id":1,"name":"Ana"}"#)))
        let other = first.node == anna ? berta : anna
        let withdrawal = TableBench.Event.to(first.node, .withdraw(bench.id, first.room))
        _ = bench.down(first.node)
        _ = bench.install(view(2, [other]))
        #expect(bench.install(view(3, [anna, berta])).contains(withdrawal) == false)
        #expect(bench.up(first.node).first == withdrawal)
        #expect(bench.install(view(4, [anna, berta])).first == withdrawal)
        _ = bench.after(.seconds(601))
        _ = bench.install(view(5, [anna, berta]))
        #expect(!bench.install(view(6, [anna, berta])).contains(withdrawal))
    }

    @Test func `sessions wait for the first view and then follow it`() {
        var bench = TableBench(isReady: false)
        #expect(bench.player(#"{"type":"watch","id":1,"room":"\#(bench.room)"}"#) == [])
        #expect(bench.player(#"{"type":"leave","id":2}"#) == [])
        #expect(bench.up(anna) == [])
        #expect(
            bench.install(view(1, [anna]))
                == [.to(anna, .attach(bench.id, id: 1, bench.room, .watch))])
        #expect(
            bench.server(anna, .attached(bench.id, bench.attached(5), message: [1]))
                == [bench.input(anna, 1, .leave, id: 2), .player(.watchPresence), .send([1])])
    }

    /// Found by cluster seeds 399874409739 and 399874409802: a gateway that had just started
    /// answered "bad token", so clients deleted the tokens for their seats.
    @Test func `a gateway that lacks the cluster's keys refuses no token permanently`() {
        var bench = TableBench()
        let changed = SeatTokens(keys: [[UInt8](repeating: 8, count: 32)], generation: 1)
        let claim = SeatClaim(
            room: bench.room, seat: Seat(3)!, roomInstance: 8, generation: 2, expires: 99)
        let message = #"{"type":"resume","id":1,"token":"\#(changed.seal(claim))","version":3}"#
        #expect(bench.player(message) == [.error(1, .unavailable)])
        // The same connection may ask again.
        bench.table.use(changed)
        let attach = Attach.resume(claim, version: 3)
        #expect(bench.player(message) == [.to(anna, .attach(bench.id, id: 1, bench.room, attach))])
    }

    @Test func `an unanswered request ends as unavailable and can be repeated`() {
        var bench = TableBench(isReady: false)
        _ = bench.player(#"{"type":"watch","id":1,"room":"\#(bench.room)"}"#)
        _ = bench.player(#"{"type":"bots","id":2}"#)
        #expect(bench.after(.milliseconds(29_999)) == [])
        #expect(
            bench.after(.milliseconds(1)) == [.error(1, .unavailable), .error(2, .notJoined)])
        #expect(bench.player(#"{"type":"quick","id":3,"name":"Ana"}"#) == [])
        #expect(bench.after(TableBench.hold) == [.error(3, .unavailable)])
        // A server that did not answer in time is told that the player is gone. Its late answer is
        // ignored.
        var slow = TableBench()
        _ = slow.player(#"{"type":"watch","id":1,"room":"\#(slow.room)"}"#)
        #expect(
            slow.after(TableBench.hold)
                == [.to(anna, .detach(slow.id, slow.room)), .error(1, .unavailable)])
        #expect(slow.server(anna, .attached(slow.id, slow.attached(1), message: [1])) == [])
    }

    @Test(arguments: [
        #"{"type":"join","id":1,"room":"ROOM","name":"Ana"}"#,
        #"{"type":"create","id":1,"name":"Ana"}"#,
    ])
    func `a seat of which the player was never told is given up, whatever the server did`(
        text: String
    ) throws {
        var bench = TableBench()
        let first = bench.player(text.replacing("ROOM", with: "\(bench.room)"))
        guard case .to(let node, .attach(_, _, let room, _, _)) = try #require(first.first) else {
            Issue.record("\(first)")
            return
        }
        let withdrawal = TableBench.Event.to(node, .withdraw(bench.id, room))
        // No server answers.
        var slow = bench
        #expect(slow.after(TableBench.hold) == [withdrawal, .error(1, .unavailable)])
        // The socket closes first.
        var gone = bench
        #expect(gone.events { $0.table.closed($0.id) } == [withdrawal])
        // The answer is lost with its link. The room is told once, as soon as there is a link
        // again.
        #expect(bench.down(node) == [])
        #expect(bench.after(TableBench.hold) == [.error(1, .unavailable)])
        let again = bench.player(#"{"type":"join","id":2,"room":"\#(room)","name":"Ana"}"#)
        #expect(again == [])
        let up = bench.up(node)
        #expect(up.first == withdrawal && up.count == 2, "before the next attempt: \(up)")
        #expect(bench.down(node) == [])
        #expect(bench.up(node).count == 1)
    }

    @Test func `no seat is withdrawn if no request was sent or if it was resumed`() {
        var bench = TableBench(isReady: false)
        _ = bench.player(#"{"type":"join","id":1,"room":"\#(bench.room)","name":"Ana"}"#)
        #expect(bench.after(TableBench.hold) == [.error(1, .unavailable)])
        _ = bench.install(view(1, [anna, berta]))
        #expect(bench.up(anna) == [])
        let claim = SeatClaim(
            room: bench.room, seat: Seat(1)!, roomInstance: 77, generation: 1, expires: .max)
        let token = TableBench.tokens.seal(claim)
        _ = bench.player(#"{"type":"resume","id":2,"token":"\#(token)","version":1}"#)
        #expect(
            bench.after(TableBench.hold)
                == [.to(anna, .detach(bench.id, bench.room)), .error(2, .unavailable)])
    }

    @Test func `a rejected attach is repeated unchanged`() {
        var bench = TableBench()
        let attach = bench.player(#"{"type":"watch","id":1,"room":"\#(bench.room)"}"#)
        #expect(bench.server(anna, .moved(bench.id)) == [])
        #expect(bench.after(.milliseconds(50)) == attach)
    }

    /// The server and the room of a request for a new table.
    private func asked(_ events: some Collection<TableBench.Event>) -> (
        node: NodeID, room: RoomCode
    )? {
        guard case .to(let node, .attach(_, _, let room, .create, _)) = events.first else {
            return nil
        }
        return (node, room)
    }

    @Test func `a new table is refused only after each server has refused it`()
        throws
    {
        var bench = TableBench()
        // These load reports may be outdated, so the gateway still asks both servers.
        let full = NodeReport.Load(players: 6, capacity: 6)
        for node in [anna, berta] { bench.table.record(full, of: node) }
        let first = try #require(asked(bench.player(#"{"type":"create","id":1,"name":"Ana"}"#)))
        let second = try #require(asked(bench.server(first.node, .refused(bench.id, .overloaded))))
        #expect(Set([first.node, second.node]) == [anna, berta] && first.room != second.room)
        #expect(
            bench.server(second.node, .refused(bench.id, .overloaded)) == [.error(1, .overloaded)])
    }

    // MARK: The queue

    @Test func `a player who returns to the queue receives the position only if it changed`() {
        var bench = TableBench()
        _ = bench.player(#"{"type":"quick","id":4,"name":"Ana"}"#)
        _ = bench.server(lobby, .queued(bench.id, id: 4, position: 1))
        for _ in 1...3 {
            _ = bench.server(lobby, .matched(bench.id, bench.room, isNew: true))
            #expect(
                bench.server(anna, .refused(bench.id, .overloaded))
                    == [.to(lobby, .seek(bench.id, id: nil, name: "Ana", wasFull: true))])
            #expect(bench.server(lobby, .queued(bench.id, id: nil, position: 1)) == [])
        }
        #expect(
            bench.server(lobby, .queued(bench.id, id: nil, position: 2))
                == [.send(ServerMessage.queued(re: nil, position: 2))])
    }

    private var lobby: NodeID {
        Rendezvous(view(1, [anna, berta])).owner(of: PlacementKey(name: "lobby"))!
    }

    @Test func `a player whose assigned server is unreachable asks the lobby again`() throws {
        // The server without the lobby.
        let host = lobby == anna ? berta : anna
        var bench = TableBench()
        _ = bench.player(#"{"type":"quick","id":4,"name":"Ana"}"#)
        let room = TableBench.code(of: host)
        let attach = Attach.quick(name: "Ana", isNew: true)
        #expect(
            bench.server(lobby, .matched(bench.id, room, isNew: true))
                == [.to(host, .attach(bench.id, id: 4, room, attach))])
        #expect(bench.down(host) == [])
        #expect(
            bench.install(view(2, [lobby]))
                == [.to(lobby, .withdraw(bench.id, room)), seek(bench, lobby, id: 4)])
    }

    @Test func `a seat stays withdrawn if the lobby assigns its room again in vain`() {
        let host = lobby == anna ? berta : anna
        let (room, next) = (TableBench.code(of: host), TableBench.code(of: lobby))
        var bench = TableBench()
        _ = bench.player(#"{"type":"quick","id":4,"name":"Ana"}"#)
        _ = bench.server(lobby, .matched(bench.id, room, isNew: true))
        _ = bench.install(view(2, [lobby]))
        _ = bench.server(lobby, .matched(bench.id, room, isNew: false))
        let withdrawal = TableBench.Event.to(lobby, .withdraw(bench.id, room))
        #expect(!bench.install(view(3, [lobby])).contains(withdrawal))
        _ = bench.server(lobby, .refused(bench.id, .roomFull))
        _ = bench.server(lobby, .matched(bench.id, next, isNew: true))
        #expect(bench.install(view(4, [lobby])).contains(withdrawal))
    }

    /// Found by cluster seed 2000009241: another player had opened this table at the server that
    /// was out of reach.
    @Test func `a late player does not open a new table again after its owner changed`() {
        let host = lobby == anna ? berta : anna
        var bench = TableBench()
        _ = bench.player(#"{"type":"quick","id":4,"name":"Ana"}"#)
        #expect(bench.down(host) == [])
        let room = TableBench.code(of: host)
        #expect(bench.server(lobby, .matched(bench.id, room, isNew: true)) == [])
        let attach = Attach.quick(name: "Ana", isNew: false)
        #expect(
            bench.install(view(2, [lobby])) == [.to(lobby, .attach(bench.id, id: 4, room, attach))])
    }

    private func seek(_ bench: TableBench, _ node: NodeID, id: Int64?) -> TableBench.Event {
        .to(node, .seek(bench.id, id: id, name: "Ana"))
    }

    @Test func `a queued player asks each new lobby, and gets one reply`() {
        let (lobby, other) = (lobby, lobby == anna ? berta : anna)
        var bench = TableBench()
        #expect(
            bench.player(#"{"type":"quick","id":4,"name":"Ana"}"#) == [seek(bench, lobby, id: 4)])
        // The link breaks before the answer.
        #expect(bench.down(lobby) == [])
        #expect(bench.up(lobby) == [seek(bench, lobby, id: 4)])
        let queued = RoomFrame.queued(bench.id, id: 4, position: 2)
        #expect(
            bench.server(lobby, queued, queued)
                == [.send(ServerMessage.queued(re: 4, position: 2))])
        #expect(
            bench.install(view(2, [other]))
                == [.to(lobby, .abandon(bench.id)), seek(bench, other, id: nil)])
        #expect(bench.server(lobby, .matched(bench.id, bench.room, isNew: true)) == [])
        #expect(
            bench.server(
                other, .queued(bench.id, id: nil, position: 2),
                .queued(bench.id, id: nil, position: 1))
                == [.send(ServerMessage.queued(re: nil, position: 1))])
        #expect(
            bench.server(other, .matched(bench.id, bench.room, isNew: true))
                == [
                    .to(
                        other,
                        .attach(bench.id, id: nil, bench.room, .quick(name: "Ana", isNew: true)))
                ])
    }

    @Test func `a queued player stops waiting if the lobby is unreachable for too long`() {
        let lobby = lobby
        var bench = TableBench()
        _ = bench.player(#"{"type":"quick","id":4,"name":"Ana"}"#)
        _ = bench.server(lobby, .queued(bench.id, id: 4, position: 2))
        #expect(bench.after(.seconds(600)) == [])
        _ = bench.down(lobby)
        #expect(
            bench.after(TableBench.hold)
                == [.player(.count(.heldTooLong)), .player(.close(.tryLater))])
    }

    @Test func `a player who is seated at once gets joined as the reply`() {
        let lobby = lobby
        var bench = TableBench()
        _ = bench.player(#"{"type":"quick","id":4,"name":"Ana"}"#)
        let attach = GatewayFrame.attach(
            bench.id, id: 4, bench.room, .quick(name: "Ana", isNew: true))
        #expect(
            bench.server(lobby, .matched(bench.id, bench.room, isNew: true)) == [.to(anna, attach)])
    }

    @Test func `inputs that waited for a taken seat are refused, and a leave ends the wait`() {
        let lobby = lobby
        var bench = TableBench()
        _ = bench.player(#"{"type":"quick","id":4,"name":"Ana"}"#)
        _ = bench.server(lobby, .queued(bench.id, id: 4, position: 1))
        _ = bench.server(lobby, .matched(bench.id, bench.room, isNew: true))
        _ = bench.player(#"{"type":"bots","id":5}"#)
        _ = bench.player(#"{"type":"leave","id":6}"#)
        _ = bench.player(#"{"type":"bots","id":7}"#)
        #expect(
            bench.server(anna, .refused(bench.id, .roomFull)) == [
                seek(bench, lobby, id: nil), .to(lobby, .abandon(bench.id)),
                .error(5, .notJoined), .send(ServerMessage.ok(re: 6, version: 0)),
                .player(.close(.left)),
            ])
    }

    // MARK: Echoes

    @Test func `an echo goes by the room's owner, also by the next one, and comes back once`() {
        var bench = TableBench()
        let echo = bench.table.newID()
        let room = bench.room
        func frame(_ payload: [UInt8]) -> GatewayFrame {
            .echo(echo, room, isBinary: true, payload)
        }
        #expect(bench.events { $0.table.openEcho(echo, room: room, now: $0.now) } == [])
        let payloads: [[UInt8]] = [[1], [2]]
        let sent = bench.events { bench in
            for payload in payloads {
                bench.table.received(echo: payload.span.bytes, isBinary: true, from: echo)
            }
        }
        #expect(sent == [.to(anna, frame([1])), .to(anna, frame([2]))])
        bench.table.receive(
            [.echoed(echo, isBinary: true, [1])], from: anna, now: bench.now,
            using: &bench.generator)
        #expect(
            bench.table.effects == [.session(echo, .echo([1], isBinary: true))])
        #expect(bench.install(view(2, [berta])) == [.to(berta, frame([2]))])
        bench.table.receive(
            [.echoed(echo, isBinary: true, [2])], from: anna, now: bench.now,
            using: &bench.generator)
        bench.table.receive(
            [.echoed(echo, isBinary: true, [1]), .echoed(echo, isBinary: true, [2])],
            from: berta, now: bench.now, using: &bench.generator)
        #expect(
            bench.table.effects == [.session(echo, .echo([2], isBinary: true))])
    }
}
