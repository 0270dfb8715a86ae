internal import Core
internal import DequeModule
internal import Game
internal import Gossip
internal import PlayerProtocol
internal import RoomMessages
internal import StoreMessages

/// Answers the site's requests for the room codes of this server (docs/decisions/store.md#orders).
struct SiteHandler {
    /// A request of the site, or the store's check of an order.
    private struct Query {
        let request: MatchRequest
        /// Nil for a check, which has no answer.
        let ticket: UInt64?
        let since: Instant
        /// The view in which the room was certainly absent when the lookup began.
        var absentIn: UInt64?
        var hasOpenedRoom = false
    }

    private let store: StoreClient
    private var queries: [UInt64: Query] = [:]
    private var lastQuery: UInt64 = 0
    /// The numbers of the queries that wait until the store has a room's order or result.
    private var waiting: [RoomCode: [UInt64]] = [:]
    private var missing = MissingOrders()
    private var answers: Deque<RoomServerEffect> = []
    /// When `review` is due; `.max` while nothing is going on.
    private(set) var deadline = Instant.never

    /// Less than a node waits for another node's answer.
    static let queryTimeMax = Duration.milliseconds(3_500)
    private static let reviewInterval = Duration.milliseconds(250)
    /// Several seconds of the requests that a server can answer.
    private static let queriesMax = 8_192

    init(store: StoreClient) { self.store = store }

    mutating func endTurn(
        isStoreIdle: Bool, now: Instant, effects: inout Deque<RoomServerEffect>
    ) {
        while !answers.isEmpty { effects.append(answers.removeFirst()) }
        if deadline == .never, !queries.isEmpty || !isStoreIdle {
            deadline = now + Self.reviewInterval
        }
    }

    /// Gives up the queries that take too long or whose rooms have moved.
    mutating func review(_ manager: inout RoomManager) {
        deadline = .never
        let late = queries.filter { $0.value.since + Self.queryTimeMax <= manager.turn.now }
        let moved = waiting.filter { manager.rooms[$0.key] == nil }
        for code in moved.keys { waiting[code] = nil }
        for number in (Array(late.keys) + moved.values.joined()).sorted() {
            answer(remove(number), .unavailable("the room or the store does not answer"))
        }
        store.dropLookUps { queries[$0] != nil }
        handleAnswers(&manager)
    }

    mutating func handleAnswers(_ manager: inout RoomManager) {
        while let next = store.popAnswer() {
            switch next {
            case .check(let id, let room):
                var request = MatchRequest(id: id, .get, lineage: 0)
                request.room = room
                if manager.rooms[room] == nil { handle(request, ticket: nil, &manager) }
            case .found(let entry, let number):
                guard var query = remove(number) else { continue }
                if query.absentIn != manager.map.number { query.absentIn = nil }
                // Behind a cut, the server may share an old view with a former primary.
                if entry == nil, !manager.cluster.seesMajority {
                    answer(query, .unavailable("this server's view of the cluster may be old"))
                } else {
                    decide(query, stored: entry, &manager)
                }
            case .decided(let code):
                for number in waiting.removeValue(forKey: code) ?? [] {
                    if let query = remove(number) { begin(query, &manager) }
                }
            }
        }
    }

    mutating func handle(_ request: MatchRequest, ticket: UInt64?, _ manager: inout RoomManager) {
        let query = Query(request: request, ticket: ticket, since: manager.turn.now)
        guard queries.count < Self.queriesMax else {
            return answer(query, .refused("too many requests wait for the store"))
        }
        begin(query, &manager)
    }

    private mutating func add(_ query: Query) -> UInt64 {
        lastQuery += 1
        queries[lastQuery] = query
        return lastQuery
    }

    private mutating func remove(_ number: UInt64) -> Query? { queries.removeValue(forKey: number) }

    /// Answers from the match's room if it is here and has no result, and otherwise asks the store.
    private mutating func begin(_ query: Query, _ manager: inout RoomManager) {
        var query = query
        let code = query.request.room
        guard manager.isResponsible(for: code) else {
            return answer(query, .unavailable("the room is moving to another server"))
        }
        if case .report(let complaint, let seat) = query.request.action {
            return answer(query, report(complaint, by: seat, for: query.request, &manager))
        }
        if let reason = store.refusal(ofOrder: false) { return answer(query, .refused(reason)) }
        guard let running = manager.rooms[code], let site = running.room.state.site,
            MatchJSON.id(of: running.room.state) == query.request.id
        else {
            query.absentIn = manager.isCertainlyAbsent(code) ? manager.map.number : nil
            return lookUp(query, now: manager.turn.now)
        }
        if site.heldRevision != nil { return wait(query) }
        guard running.room.state.hasOpenMatch else { return lookUp(query, now: manager.turn.now) }
        switch query.request.action {
        case .order(let order) where order.digest != site.placed?.order.digest:
            answer(query, .conflict(Self.otherOrder))
        case .order, .get, .report:
            let json = MatchJSON.open(running.room.state)
            answer(query, query.hasOpenedRoom ? .created(json) : .found(json))
        case .cancel:
            manager.change(code) { room in Results.close(.cancelled, in: &room.state) }
            // Without a sheet there is no result to wait for.
            site.sheet == nil
                ? answer(query, .found(MatchJSON.open(running.room.state))) : wait(query)
        }
    }

    /// Takes a report for as long as the match's room stays.
    private func report(
        _ complaint: Complaint, by seat: Seat, for request: MatchRequest,
        _ manager: inout RoomManager
    ) -> MatchAnswer {
        guard let running = manager.rooms[request.room], !running.room.hasEnded,
            MatchJSON.id(of: running.room.state, match: 1) == request.id,
            complaint.target != .seat(seat),
            let reporter = Reporter(on: seat, in: running.room.state)
        else { return .notFound }
        var answer = MatchAnswer.found([])
        manager.change(request.room) { room in
            do throws(ErrorCode) {
                try Reports.add(
                    complaint.target, reason: complaint.reason, by: reporter, in: &room.state)
            } catch { answer = .notFound }
        }
        return answer
    }

    private static let otherOrder = "a match with this ID was ordered with another body"

    private mutating func lookUp(_ query: Query, now: Instant) {
        store.lookUp(query.request.id, query: add(query), now: now)
    }

    private mutating func wait(_ query: Query) {
        waiting[query.request.room, default: []].append(add(query))
    }

    /// Continues with what the store has for the match.
    private mutating func decide(_ query: Query, stored: SiteEntry?, _ manager: inout RoomManager) {
        let request = query.request
        let code = query.request.room
        if case .order(let order) = request.action, let stored, stored.digest != order.digest,
            stored != .forgottenMatch(request.id)
        {
            return answer(query, .conflict(Self.otherOrder))
        }
        if stored?.isPruned == true {
            return answer(
                query, request.action == .get ? .notFound : .conflict("the match has ended"))
        }
        if let stored, stored.isResult {
            let isLate = request.action == .cancel && !MatchJSON.isCancelled(stored)
            return answer(
                query, isLate ? .conflict("the match has ended") : .found(MatchJSON.ended(stored)))
        }
        if let other = stored?.room.map(RoomCode.init), other != code {
            return answer(query, .elsewhere(other))
        }
        // Another request may have opened the room meanwhile.
        if let site = manager.rooms[code]?.room.state.site, site.placed?.id == request.id {
            guard site.sheet == nil, site.heldRevision == nil else { return begin(query, &manager) }
            return answer(query, .unavailable("the store does not have the result yet"))
        }
        if let stored { return endIfLost(stored, for: query, &manager) }
        guard case .order(let order) = request.action else { return answer(query, .notFound) }
        open(order, for: query, &manager)
    }

    private mutating func open(_ order: MatchOrder, for query: Query, _ manager: inout RoomManager)
    {
        let code = query.request.room
        guard manager.rooms[code] == nil else {
            return answer(query, .elsewhere(query.request.nextCode))
        }
        guard manager.isResponsible(for: code), let view = manager.map.view else {
            return begin(query, &manager)
        }
        if let reason = store.refusal(ofOrder: true) { return answer(query, .refused(reason)) }
        // The users are let in whatever the load, so the number of rooms needs a limit of its own.
        guard manager.freeCapacity > 0, !manager.isOverloaded,
            manager.roomCount < manager.settings.capacity || manager.endFinishedRoom()
        else {
            return answer(query, .refused("the server for this match is full"))
        }
        manager.open(code, order.tableOptions)
        let time = manager.turn.tokens.wallClock
        manager.change(code) { room in
            let placed = PlacedOrder(
                id: query.request.id, order: order, instance: room.state.instance, time: time,
                lineage: view.lineage, view: view.number)
            Orders.open(placed, in: &room.state)
            Results.add(.ordered, in: &room.state)
        }
        var query = query
        query.hasOpenedRoom = true
        wait(query)
    }

    /// Gives an order without a result the result `lost`, if its room can't return. The result goes
    /// through a new room, whose commit proves that this server still owns the code.
    private mutating func endIfLost(
        _ stored: SiteEntry, for query: Query, _ manager: inout RoomManager
    ) {
        let code = query.request.room
        // A room is only lost with a server, and so in a later view.
        guard missing.hasWaited(for: stored.key, now: manager.turn.now), query.absentIn != nil,
            manager.isCertainlyAbsent(code), let view = manager.map.view,
            let (placed, entries) = Self.order(in: stored),
            view.lineage != placed.lineage || view.number > placed.view
        else { return answer(query, .unavailable("the room's servers do not answer")) }
        manager.open(code, placed.order.tableOptions)
        manager.change(code) { room in
            Orders.open(placed, in: &room.state)
            room.state.site?.entries = entries
            Results.close(.lost, in: &room.state)
        }
        wait(query)
    }

    private static func order(in stored: SiteEntry) -> (PlacedOrder, [SiteState.Entry])? {
        if stored.isPoolOrder { return MatchJSON.order(ofPool: stored) }
        let bytes = stored.data
        var reader = WireReader(bytes.span.bytes)
        return (try? PlacedOrder(from: &reader)).map { ($0, []) }
    }

    private mutating func answer(_ query: Query?, _ answer: MatchAnswer) {
        if let ticket = query?.ticket { answers.append(.answer(ticket: ticket, answer)) }
    }
}

/// The orders for which this server has found neither a room nor a result. A server behind a
/// cut may still have the room, so they don't count as lost at once.
private struct MissingOrders {
    private var seen: [String: (first: Instant, latest: Instant)] = [:]
    private var sweptAt = Instant.origin

    /// Records that an order's room is missing.
    ///
    /// - Returns: whether it has been so for as long as a room waits for a lost copy.
    mutating func hasWaited(for id: String, now: Instant) -> Bool {
        let wait = RoomSettings.newestCopyWaitMax
        if sweptAt + wait <= now {
            seen = seen.filter { $0.value.latest + wait > now }
            sweptAt = now
        }
        let first = seen[id]?.first ?? now
        seen[id] = (first, now)
        return first + wait <= now
    }
}
