import Core
import Game
import Gossip
import Link
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

/// Bugs with missed or forgotten views that `hokmd-simulate --cluster` found, each as the shortest
/// sequence that shows it.
@Suite struct FoundInHistoryTests {
    private let code = RoomCode("ABC234")!

    private func agree(
        _ stage: ClusterStage, on servers: [View.Server], at instances: [ServerInstance]
    ) {
        stage.agree(on: servers)
        for instance in instances { stage.install(at: instance) }
        stage.installAtGateway()
        stage.runUntilIdle(200)
    }

    private func serving(_ instances: [ServerInstance]) -> [View.Server] {
        instances.map { .init(id: $0.id, instance: $0.instance) }
    }

    /// The id of a new server that will own the room if it joins these.
    private func owner(beside instances: [ServerInstance], after number: UInt64) -> UInt64 {
        (50...).first { id in
            guard !instances.contains(where: { $0.id.rawValue == id }) else { return false }
            var map = ServerMap()
            map.learn(
                View(
                    number: number + 1, lineage: GossipLimits.lineageMin,
                    servers: serving(instances) + [.init(id: NodeID(rawValue: id), instance: 1)],
                    voters: Voters([])))
            return map.holders(of: code).first?.id.rawValue == id
        }!
    }

    @Test func `a skipped view is awaited although older ones are missing for good`() {
        var (map, history) = (ServerMap(), ViewHistory(wasSingleNode: false))
        for (number, isAwaited) in [(3, true), (4, false), (6, true)] as [(UInt64, Bool)] {
            let now = Instant.origin + .seconds(number * 10)
            _ = history.endWait(now: now)
            map.learn(
                View(
                    number: number, lineage: GossipLimits.lineageMin, servers: [],
                    voters: Voters([])))
            history.updateMissing(in: map, now: now)
            #expect((history.awaitedUntil != nil) == isAwaited)
        }
    }

    @Test func `a skipped view that changed no server is derived from its neighbour`() {
        var (map, store) = (ServerMap(), StoreView())
        store.serverChanges = [1, 3, 5]
        for (number, id) in [(1, 1), (6, 2)] as [(UInt64, UInt64)] {
            map.learn(
                View(
                    number: number, lineage: GossipLimits.lineageMin,
                    servers: [.init(id: NodeID(rawValue: id), instance: 1)], voters: Voters([]),
                    store: store))
        }
        let owners = (1...6).map { map.holders(of: code, in: $0)?.first?.id.rawValue }
        #expect(owners == [1, 1, nil, nil, 2, 2])
    }

    @Test func `a server sends a requested view that reaches it after the request`() {
        let stage = ClusterStage(servers: 2)
        let (own, other) = (stage.instances[0], stage.instances[1])
        stage.agree(on: serving([own, other]))
        let skipped = stage.view
        agree(stage, on: serving([own, other]), at: [own])
        stage.act(other) { $0.install(skipped, now: stage.now) }
        stage.install(at: other)
        stage.runUntilIdle(200)
        #expect(stage.servers[own]?.manager.map.missing == nil)
    }

    @Test func `a room continues if only a server outside of the view has a skipped view`() {
        let stage = ClusterStage.hosting(code, servers: 2)
        let holders = stage.gatewayMap.holders(of: code)
        let (own, other) = (holders[0], holders[1])
        agree(stage, on: serving([own]), at: [other])
        agree(stage, on: serving([own]), at: [other, own])
        #expect(stage.servers[own]?.manager.map.missing == nil)
        #expect(stage.servers[own]?.manager.rooms[code] != nil)
    }

    @Test func `a parked server still sends its tombstones`() {
        let stage = ClusterStage(servers: 2)
        let (own, other) = (stage.instances[0], stage.instances[1])
        var answers = 0
        stage.act(own) { manager in
            manager.park(now: stage.now)
            manager.receive(
                .tombstoneRequested(code), from: other, view: stage.view.number, now: stage.now)
            for case .peer(other, .tombstone(code, _)) in manager.turn.effects { answers += 1 }
        }
        #expect(answers == 1)
    }

    @Test func `a server whose link comes late has the time to send a missing view`() {
        let stage = ClusterStage(servers: 2)
        let (own, other) = (stage.instances[0], stage.instances[1])
        stage.disconnect(own, other)
        agree(stage, on: serving([own, other]), at: [other])
        agree(stage, on: serving([own, other]), at: [own, other])
        stage.runUntilIdle(RoomSettings.historyAwaitedMax * 2)
        var waits: [Bool] = []
        stage.act(own) { manager in
            waits.append(manager.cluster.history.awaitedUntil != nil)
            manager.reached(other, now: stage.now)
            waits.append(
                manager.cluster.history.awaitedUntil == stage.now + RoomSettings.historyAwaitedMax)
        }
        #expect(waits == [true, true])
    }

    @Test func `a server that joined after a room's holders had left does not deny the room`() {
        let stage = ClusterStage.hosting(code, servers: 4)
        let pair = stage.gatewayMap.holders(of: code)
        let rest = stage.instances.filter { !pair.contains($0) }
        for one in pair { for other in rest { stage.disconnect(one, other) } }
        agree(stage, on: serving(rest), at: rest)
        let late = stage.add(owner(beside: rest, after: stage.view.number))
        for one in pair { stage.disconnect(one, late) }
        agree(stage, on: serving(rest + [late]), at: rest + [late])
        #expect(stage.gatewayMap.holders(of: code).first == late)
        let attach = Attach.resume(
            SeatClaim(
                room: code, seat: south, roomInstance: 1, generation: 1, expires: .max),
            version: 3)
        #expect(
            stage.answers(to: attach, by: 90, in: code, at: late)
                == [.refused(SessionID(90), .unavailable)])
        // The wait is limited.
        stage.now += RoomSettings.newestCopyWaitMax
        #expect(
            stage.answers(to: attach, by: 91, in: code, at: late)
                == [.refused(SessionID(91), .badToken)])
    }

    @Test(arguments: [80, 400])
    func `a room continues when its holders return, however many views they have missed`(count: Int)
    {
        let stage = ClusterStage.hosting(code, servers: 5)
        let pair = stage.gatewayMap.holders(of: code)
        let rest = stage.instances.filter { !pair.contains($0) }
        for one in pair { for other in rest { stage.disconnect(one, other) } }
        for _ in 0..<count { agree(stage, on: serving(rest), at: rest) }
        for one in pair { for other in rest { stage.connect(one, other) } }
        agree(stage, on: serving(stage.instances), at: stage.instances)
        #expect(stage.servers[pair[0]]?.manager.rooms[code] != nil)
    }

    @Test func `a joining server learns all views that are kept`() {
        let stage = ClusterStage(servers: 3)
        for _ in 0..<100 { agree(stage, on: serving(stage.instances), at: stage.instances) }
        let late = stage.add(50)
        agree(stage, on: serving(stage.instances), at: stage.instances)
        #expect(stage.servers[late]?.manager.map.missing == nil)
        #expect(stage.servers[late]?.manager.cluster.history.missingSince == nil)
    }

    @Test
    func `a server that missed views which no server remembers denies no room for ten minutes`() {
        let stage = ClusterStage(servers: 2)
        for _ in 0..<3 { stage.agree(on: serving(stage.instances)) }
        agree(stage, on: serving(stage.instances), at: stage.instances)
        let owner = stage.gatewayMap.holders(of: code)[0]
        #expect(
            stage.answers(to: .watch, by: 90, in: code, at: owner)
                == [.refused(SessionID(90), .unavailable)])
        stage.now += RoomSettings.newestCopyWaitMax
        #expect(
            stage.answers(to: .watch, by: 91, in: code, at: owner)
                == [.refused(SessionID(91), .noSuchRoom)])
    }

    @Test func `a server continues as a newer instance if other nodes know one`() {
        let stage = ClusterStage.hosting(code, servers: 3)
        let pair = stage.gatewayMap.holders(of: code)
        stage.say("one", by: SessionID(1))
        stage.runUntilIdle(50)
        let next = stage.adoptNewerInstance(pair[0])
        #expect(stage.servers[next]?.manager.roomCount == 0)
        #expect(stage.servers[next]?.manager.copies[code] != nil)
        agree(stage, on: serving(stage.instances), at: stage.instances)
        // No server waits for the offers of the former instance.
        let other = RoomCode("XYZ234")!
        stage.player(2, in: other, .create(name: "Ben", TableOptions()))
        stage.runUntilIdle(100)
        #expect(stage.sessions[SessionID(2)]?.isIn == true)
        stage.say("two", by: SessionID(1))
        stage.runUntilIdle(200)
        #expect(stage.oracle.wasReceived("one") && stage.oracle.wasReceived("two"))
        stage.oracle.checkOnce()
        #expect(stage.oracle.faults == [])
    }

    @Test func `a newer instance still has the copies of the former one when the successor dies`() {
        let stage = ClusterStage.hosting(code, servers: 4)
        let pair = stage.gatewayMap.holders(of: code)
        stage.say("one", by: SessionID(1))
        stage.runUntilIdle(50)
        let next = stage.adoptNewerInstance(pair[0])
        agree(stage, on: serving(stage.instances.filter { $0 != next }), at: stage.instances)
        #expect(stage.servers.values.contains { $0.manager.rooms[code] != nil })
        #expect(stage.servers[next]?.manager.holdsNothing == true)
        stage.oracle.checkOnce()
        #expect(stage.oracle.faults == [])
    }

    /// Cluster seed 8813170: an old copy was taken over while a server that was cut off had the
    /// newest one.
    @Test func `a copy is possibly stale if later holders may have left with newer state`()
        throws
    {
        let stage = ClusterStage(servers: 3)
        let owner = stage.gatewayMap.holders(of: code)[0]
        let others = stage.instances.filter { $0 != owner }
        let first = ServerInstance(id: NodeID(rawValue: 49), instance: 1)
        let number = stage.view.number
        stage.act(others[0]) {
            $0.copies.keep(
                RoomOffer(
                    room: code, epoch: 1, revision: 5, pair: [others[0], first], validated: number,
                    record: [1, 2, 3]))
        }
        // From there the room moved to a server that still runs, and then to two that are gone.
        agree(stage, on: serving([first, others[1]]), at: stage.instances)
        var gone: [ServerInstance] = []
        for _ in 1...2 {
            let id = self.owner(beside: [others[1]] + gone, after: number)
            gone.append(ServerInstance(id: NodeID(rawValue: id), instance: 1))
        }
        agree(stage, on: serving([others[1]] + gone), at: stage.instances)
        #expect(Set(stage.gatewayMap.holders(of: code)) == Set(gone))
        agree(stage, on: serving(stage.instances), at: stage.instances)
        #expect(stage.gatewayMap.holders(of: code).first == owner)
        #expect(stage.servers[owner]?.manager.takeovers.pending[code]?.possiblyStaleSince != nil)
    }

    /// Cluster seed 5000003695: the holder had offered its copy from outside of that view.
    @Test func `a copy is possibly stale after a view that listed none of its holders`() throws {
        let stage = ClusterStage(servers: 3)
        let owner = stage.gatewayMap.holders(of: code)[0]
        let holder = try #require(stage.instances.first { $0 != owner })
        let number = stage.view.number
        stage.act(holder) {
            $0.copies.keep(
                RoomOffer(
                    room: code, epoch: 1, revision: 5, pair: [holder], validated: number,
                    record: [1, 2, 3]))
        }
        let gone = ServerInstance(id: NodeID(rawValue: 49), instance: 1)
        agree(stage, on: serving([gone]), at: stage.instances)
        agree(stage, on: serving(stage.instances), at: stage.instances)
        #expect(stage.servers[owner]?.manager.takeovers.pending[code]?.possiblyStaleSince != nil)
    }

    @Test(arguments: [false, true])
    func `a draining server need not keep a possibly stale copy`(isForgotten: Bool) throws {
        let stage = ClusterStage(servers: 3)
        let owner = stage.gatewayMap.holders(of: code)[0]
        let leaving = try #require(stage.instances.first { $0 != owner })
        let offer = offerPossiblyStale(
            on: stage, by: leaving, who: .draining, isForgotten: isForgotten)
        if isForgotten {
            #expect(stage.servers[leaving]?.manager.holdsNothing == false)
            stage.runUntilIdle(RoomSettings.historyAwaitedMax)
        }
        #expect(stage.servers[leaving]?.manager.holdsNothing == true)
        let kept = try #require(stage.servers[owner]?.manager.copies[code])
        #expect(kept.revision == 5 && kept.validated == 1 && kept.holders == offer.pair)
    }

    /// Cluster seed 1000009584: the owner had the only copy and crashed.
    @Test func `a warming server keeps its possibly stale copy`() throws {
        let stage = ClusterStage(servers: 3)
        let owner = stage.gatewayMap.holders(of: code)[0]
        let newcomer = try #require(stage.instances.first { $0 != owner })
        _ = offerPossiblyStale(on: stage, by: newcomer, who: .warming)
        #expect(stage.servers[owner]?.manager.takeovers.pending[code]?.possiblyStaleSince != nil)
        #expect(stage.servers[newcomer]?.manager.holdsNothing == false)
    }

    /// Cluster seeds 5000002703 and 6000000966.
    @Test func `a server outside of the view keeps a possibly stale copy unless it drains`()
        throws
    {
        let stage = ClusterStage(servers: 3)
        let owner = stage.gatewayMap.holders(of: code)[0]
        let absent = try #require(stage.instances.first { $0 != owner })
        _ = offerPossiblyStale(on: stage, by: absent, who: nil)
        #expect(stage.servers[owner]?.manager.takeovers.pending[code]?.possiblyStaleSince != nil)
        #expect(stage.servers[absent]?.manager.holdsNothing == false)
        stage.act(owner) { $0.update(draining: [absent], now: stage.now) }
        stage.runUntilIdle(200)
        #expect(stage.servers[absent]?.manager.holdsNothing == true)
        #expect(stage.servers[owner]?.manager.copies[code] != nil)
    }

    /// One server offers a copy of a room that later had other holders, which are gone.
    private func offerPossiblyStale(
        on stage: ClusterStage, by holder: ServerInstance, who state: View.Server.State?,
        isForgotten: Bool = false
    ) -> RoomOffer {
        let gone = ServerInstance(id: NodeID(rawValue: 77), instance: 1)
        agree(stage, on: serving([gone, holder]), at: stage.instances)
        agree(stage, on: serving([gone]), at: stage.instances)
        // No server may remember a view.
        if isForgotten { stage.agree(on: serving([gone])) }
        let offer = RoomOffer(
            room: code, epoch: 1, revision: 5, pair: [holder, gone], validated: 1,
            record: [1, 2, 3])
        stage.act(holder) { $0.copies.keep(offer) }
        let servers = stage.instances.compactMap { instance in
            (instance == holder ? state : .serving).map {
                View.Server(id: instance.id, instance: instance.instance, state: $0)
            }
        }
        agree(stage, on: servers, at: stage.instances)
        return offer
    }
}
