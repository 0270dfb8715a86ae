internal import Core
internal import DequeModule
internal import Game
internal import Gossip
internal import Ledger
internal import Link

// This server answers the site's requests for its room codes, and puts the events of its rooms into
// the ledgers (docs/decisions/results.md).
extension RoomManager {
    /// - Parameter roster: nil if only the view has changed.
    mutating func updateSite(_ roster: KeeperRoster?) {
        let isWanted = desk.update(roster, in: map.view, wereWanted: turn.reportsResults)
        turn.reportsResults = desk.hasLedger && (isWanted || settings.reportsResults)
    }

    mutating func receive(_ batch: FrameBatch<LedgerFrame>, on link: LinkID, now: Milliseconds) {
        turn.advance(to: now)
        for frame in batch.frames {
            guard case .check(let id, let room) = frame else {
                desk.ledgers.receive(frame, view: batch.view, on: link, now: turn.now)
                continue
            }
            guard rooms[room] == nil else { continue }
            var request = MatchRequest(id: id, .get, lineage: 0)
            request.room = room
            handle(request, ticket: nil, now: now)
        }
        handleLedgerAnswers()
    }

    /// Gives up the queries that take too long or whose rooms have moved.
    mutating func reviewSite() {
        desk.deadline = nil
        let late = desk.queries.filter { $0.value.since + SiteDesk.queryTimeMax <= turn.now }
        let moved = desk.waiting.filter { rooms[$0.key] == nil }
        for code in moved.keys { desk.waiting[code] = nil }
        for number in (Array(late.keys) + moved.values.joined()).sorted() {
            answer(desk.remove(number), .unavailable("the room or its ledgers do not answer"))
        }
        desk.ledgers.review(now: turn.now) { [queries = desk.queries, all = rooms.all] purpose in
            switch purpose {
            case .query(let number): queries[number] != nil
            case .post(let running, _): all[running.room.state.code] === running
            }
        }
        handleLedgerAnswers()
    }

    private mutating func handleLedgerAnswers() {
        while let operation = desk.ledgers.popFinished() {
            switch (operation.purpose, operation.request) {
            case (.query(let number), _):
                guard var query = desk.remove(number) else { continue }
                if query.absentIn != map.number || operation.view > map.number {
                    query.absentIn = nil
                }
                // Behind a cut, the voters without a disk and any one ledger can be a quorum.
                if operation.found == nil, !seesMajority || operation.view > map.number {
                    answer(query, .unavailable("this server's view of the cluster may be old"))
                } else {
                    decide(query, stored: operation.found)
                }
            case (.post(let running, let entry), let request):
                guard rooms[running.room.state.code] === running else { continue }
                if operation.found.map(entry.contradicts) == true {
                    rooms.discard(running, in: &turn)
                } else if case .lookUp = request {
                    desk.ledgers.start(.store(entry), for: operation.purpose, now: turn.now)
                    continue
                } else {
                    rooms.posted(by: running, in: &turn)
                }
                for number in desk.waiting.removeValue(forKey: running.room.state.code) ?? [] {
                    if let query = desk.remove(number) { begin(query) }
                }
            }
        }
    }

    // MARK: Events of rooms

    /// Sends the ledgers the events that were committed in this turn, and the results that no restart
    /// can undo any more.
    mutating func postEvents() {
        for running in turn.posting {
            guard let event = running.room.state.site?.unstored.first?.event else { continue }
            let entry = MatchJSON.entry(for: event, in: running.room.state)
            if entry.isResult {
                let batch = turn.feed.policy.isActive ? running.storage.latestBatch : nil
                desk.awaitingDisks.append((batch ?? turn.feed.sequence, running, entry))
            } else {
                desk.ledgers.start(.store(entry), for: .post(running, entry), now: turn.now)
            }
        }
        turn.posting = []
        while let (batch, running, result) = desk.awaitingDisks.first,
            rooms[running.room.state.code] !== running
                || turn.feed.isStored(batch, by: desk.ledgers.quorum)
        {
            desk.awaitingDisks.removeFirst()
            desk.ledgers.start(.lookUp(result.key), for: .post(running, result), now: turn.now)
        }
        desk.scheduleReview(now: turn.now)
    }

    // MARK: Requests

    mutating func handle(_ request: MatchRequest, ticket: UInt64?, now: Milliseconds) {
        turn.advance(to: now)
        let query = SiteDesk.Query(request: request, ticket: ticket, since: turn.now)
        guard desk.queries.count < SiteDesk.queriesMax else {
            return answer(query, .refused("too many requests wait for the ledgers"))
        }
        begin(query)
    }

    /// Answers from the match's room if it is here and has no result, and otherwise asks the ledgers.
    private mutating func begin(_ query: SiteDesk.Query) {
        var query = query
        let code = query.request.room
        guard !isParked, map.view != nil, isOwner(of: code),
            rooms[code] != nil || knowsAllCopies(of: code)
        else { return answer(query, .unavailable("the room is moving to another server")) }
        guard desk.hasLedger else {
            return answer(query, .refused("no node can store matches: give one a state-dir"))
        }
        guard let site = rooms[code]?.room.state.site, let placed = site.placed,
            placed.id == query.request.id
        else {
            query.absentIn = isCertainlyAbsent(code) ? map.number : nil
            return lookUp(query)
        }
        if site.heldRevision != nil { return wait(query) }
        guard site.sheet != nil, let running = rooms[code] else { return lookUp(query) }
        switch query.request.action {
        case .order(let order) where order.digest != placed.order.digest:
            answer(query, .conflict(Self.otherOrder))
        case .order, .get:
            let json = MatchJSON.open(placed, in: running.room.state)
            answer(query, query.hasOpenedRoom ? .created(json) : .found(json))
        case .cancel:
            rooms.change(code, in: &turn) { room, _ in Results.close(.cancelled, in: &room.state) }
            wait(query)
        }
    }

    private static let otherOrder = "a match with this ID was ordered with another body"

    private mutating func lookUp(_ query: SiteDesk.Query) {
        desk.ledgers.start(.lookUp(query.request.id), for: .query(desk.add(query)), now: turn.now)
    }

    private mutating func wait(_ query: SiteDesk.Query) {
        desk.waiting[query.request.room, default: []].append(desk.add(query))
    }

    /// Continues with what the ledgers have for the match.
    private mutating func decide(_ query: SiteDesk.Query, stored: LedgerEntry?) {
        let (request, code) = (query.request, query.request.room)
        if case .order(let order) = request.action, let stored, stored.digest != order.digest {
            return answer(query, .conflict(Self.otherOrder))
        }
        if let stored, stored.isResult {
            let isLate = request.action == .cancel && !MatchJSON.isCancelled(stored)
            return answer(
                query, isLate ? .conflict("the match has ended") : .found(MatchJSON.ended(stored)))
        }
        if let other = stored?.room, other != code { return answer(query, .elsewhere(other)) }
        // Another request may have opened the room meanwhile.
        if let site = rooms[code]?.room.state.site, site.placed?.id == request.id {
            guard site.sheet == nil, site.heldRevision == nil else { return begin(query) }
            return answer(query, .unavailable("the ledgers that have the result do not answer"))
        }
        if let stored { return endIfLost(stored, for: query) }
        guard case .order(let order) = request.action else { return answer(query, .notFound) }
        open(order, for: query)
    }

    private mutating func open(_ order: MatchOrder, for query: SiteDesk.Query) {
        let code = query.request.room
        guard rooms[code] == nil else { return answer(query, .elsewhere(query.request.nextCode)) }
        guard !isParked, isOwner(of: code), knowsAllCopies(of: code), let view = map.view else {
            return begin(query)
        }
        guard !desk.roster.hasFullLedger else {
            let reason = "results that the webhook has not accepted fill results-size"
            return answer(query, .refused(reason + "; see hokmd webhooks status"))
        }
        // The users are let in whatever the load, so the number of rooms needs a limit of its own.
        guard freeCapacity > 0, !isOverloaded, roomCount < settings.capacity else {
            return answer(query, .refused("the server for this match is full"))
        }
        open(code, order.tableOptions)
        let time = turn.tokens.wallClock
        rooms.change(code, in: &turn) { room, _ in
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
    private mutating func endIfLost(_ stored: LedgerEntry, for query: SiteDesk.Query) {
        let (code, bytes) = (query.request.room, stored.data)
        var reader = WireReader(bytes.span.bytes)
        // A room is only lost with a server, and so in a later view.
        guard desk.missing.hasWaited(for: stored.key, now: turn.now), query.absentIn != nil,
            isCertainlyAbsent(code), let view = map.view,
            let placed = try? PlacedOrder(from: &reader),
            view.lineage != placed.lineage || view.number > placed.view
        else { return answer(query, .unavailable("the room's servers do not answer")) }
        open(code, placed.order.tableOptions)
        rooms.change(code, in: &turn) { room, _ in
            Orders.open(placed, in: &room.state)
            Results.close(.lost, in: &room.state)
        }
        wait(query)
    }

    private func isCertainlyAbsent(_ code: RoomCode) -> Bool {
        !isParked && rooms[code] == nil && isOwner(of: code) && knowsAllCopies(of: code)
            && canConfirmAbsence(code) && !mayHaveLost(code)
    }

    private mutating func answer(_ query: SiteDesk.Query?, _ answer: MatchAnswer) {
        if let ticket = query?.ticket { turn.effects.append(.answer(ticket: ticket, answer)) }
    }
}
