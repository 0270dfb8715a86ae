internal import Core
internal import Delivery
internal import DequeModule
internal import Game
internal import Gossip
internal import Link

/// A server's side of its links to the ledgers. It repeats each lookup and each store until a quorum
/// has answered (docs/decisions/results.md), and relays what the ledgers send each other.
struct LedgerClient {
    enum Purpose {
        case query(UInt64)
        case post(ReplicatedRoom, SiteEntry)
        case export
    }

    enum Request {
        case lookUp(String)
        case store(SiteEntry)
    }

    private struct Operation {
        let request: Request
        let purpose: Purpose
        let since: Milliseconds
        var answered: [NodeID] = []
        /// The furthest entry of all answers. For a store it contradicts the stored one.
        var found: SiteEntry?
        /// The newest view of the ledgers that answered.
        var view: UInt64 = 0
    }

    private struct LedgerLink {
        let id: LinkID
        var status: LedgerStatus
        var outgoing: [LedgerFrame] = []

        func takes(_ request: Request) -> Bool {
            if case .store = request { status.takesEntries } else { true }
        }
    }

    private var links: [LedgerLink] = []
    private var hasNewStatus = false
    private var hasOutgoing = false
    private var operations: [UInt64: Operation] = [:]
    private var lastTicket: UInt64 = 0
    private var finished: Deque<Operation> = []
    private var checks: Deque<StoreAnswer> = []
    var quorum = DiskQuorum(voters: Voters([]))
    /// The rooms whose next event was committed in this turn.
    var posting: [ReplicatedRoom] = []
    /// Results whose rooms' records are not on a quorum of disks yet, with the batches of these.
    private(set) var awaitingDisks:
        Deque<(batch: UInt64, room: ReplicatedRoom, result: SiteEntry)> = []

    var isIdle: Bool { operations.isEmpty }
    var hasEvents: Bool { !posting.isEmpty || !awaitingDisks.isEmpty }

    /// Sends the ledgers the events that were committed in this turn, and the results that no restart
    /// can undo any more.
    mutating func postEvents(after feed: KeeperFeed, now: Milliseconds) {
        for running in posting {
            guard let event = running.room.state.site?.unstored.first?.event else { continue }
            let entry = MatchJSON.entry(for: event, in: running.room.state)
            if entry.isResult {
                let batch = feed.policy.isActive ? running.storage.latestBatch : nil
                awaitingDisks.append((batch ?? feed.sequence, running, entry))
            } else {
                start(.store(entry), for: .post(running, entry), now: now)
            }
        }
        posting = []
        while let (batch, running, result) = awaitingDisks.first,
            running.hasStopped || feed.isStored(batch, by: quorum)
        {
            awaitingDisks.removeFirst()
            start(.lookUp(result.key), for: .post(running, result), now: now)
        }
    }

    mutating func popAnswer(now: Milliseconds) -> StoreAnswer? {
        while checks.isEmpty, let operation = finished.popFirst() {
            switch operation.purpose {
            case .export: break
            case .query(let number):
                return .found(operation.found, query: number, view: operation.view)
            case .post(let running, let entry):
                guard !running.hasStopped else { continue }
                let isContradicted = operation.found.map(entry.contradicts) == true
                guard !isContradicted, case .lookUp = operation.request else {
                    return .posted(running, isContradicted: isContradicted)
                }
                start(.store(entry), for: operation.purpose, now: now)
            }
        }
        return checks.popFirst()
    }

    mutating func start(_ request: Request, for purpose: Purpose, now: Milliseconds) {
        lastTicket += 1
        operations[lastTicket] = Operation(request: request, purpose: purpose, since: now)
        for index in links.indices { send(request, ticket: lastTicket, to: index) }
    }

    /// Drops the operations that are no longer needed, and stops waiting for late ledgers.
    mutating func review(now: Milliseconds, isNeeded: (_ query: UInt64) -> Bool) {
        operations = operations.filter {
            switch $0.value.purpose {
            case .query(let number): isNeeded(number)
            case .export: true
            case .post(let running, _): !running.hasStopped
            }
        }
        for ticket in operations.keys.sorted() { finishIfAnswered(ticket, now: now) }
    }

    /// Forgets all requests, because the store is in use.
    mutating func dropRequests() {
        (operations, finished, checks, posting, awaitingDisks) = ([:], [], [], [], [])
    }

    // MARK: Links

    var statuses: [LedgerStatus] { links.map(\.status) }

    mutating func send(_ frame: LedgerFrame, to node: NodeID) {
        guard let index = links.lastIndex(where: { $0.status.node == node }) else { return }
        links[index].outgoing.append(frame)
        hasOutgoing = true
    }

    mutating func linkDown(_ link: LinkID) {
        guard let index = links.firstIndex(where: { $0.id == link }) else { return }
        links.remove(at: index)
        (hasNewStatus, hasOutgoing) = (true, true)
    }

    mutating func receive(_ frame: LedgerFrame, view: UInt64, on link: LinkID, now: Milliseconds) {
        if case .check(let id, let room) = frame { return checks.append(.check(id: id, room)) }
        if case .status(let status) = frame { return update(status, on: link) }
        guard let node = links.first(where: { $0.id == link })?.status.node else { return }
        if let (peer, relayed) = frame.relayed(from: node) {
            send(relayed, to: peer)
        } else if case .answer(let ticket, let entry) = frame, var operation = operations[ticket] {
            operation.answered.append(node)
            operation.view = max(operation.view, view)
            if let entry, operation.found?.isOrder ?? true { operation.found = entry }
            operations[ticket] = operation
            finishIfAnswered(ticket, now: now)
        }
    }

    private mutating func update(_ status: LedgerStatus, on link: LinkID) {
        let known = links.firstIndex { $0.id == link }
        if known == nil { links.append(LedgerLink(id: link, status: status)) }
        let index = known ?? links.count - 1
        let isNewlyReady =
            known == nil || (status.takesEntries && !links[index].status.takesEntries)
        links[index].status = status
        (hasNewStatus, hasOutgoing) = (true, true)
        guard isNewlyReady else { return }
        for (ticket, operation) in operations.sorted(by: { $0.key < $1.key })
        where !operation.answered.contains(status.node) {
            send(operation.request, ticket: ticket, to: index)
        }
    }

    private mutating func send(_ request: Request, ticket: UInt64, to index: Int) {
        guard links[index].takes(request) else { return }
        switch request {
        case .lookUp(let key): links[index].outgoing.append(.lookUp(ticket: ticket, key: key))
        case .store(let entry): links[index].outgoing.append(.store(ticket: ticket, entry))
        }
        hasOutgoing = true
    }

    private mutating func finishIfAnswered(_ ticket: UInt64, now: Milliseconds) {
        guard let operation = operations[ticket], !operation.answered.isEmpty else { return }
        let silent = links.filter { !operation.answered.contains($0.status.node) }
        var isPatient = now < operation.since + KeeperFeed.patience
        // A late ledger may be the only one with the entry, unless the others are a quorum of disks.
        if case .lookUp = operation.request, operation.found == nil {
            isPatient =
                isPatient || !quorum.voters.isQuorum { operation.answered.contains($0.node) }
        }
        guard !(isPatient && silent.contains { $0.takes(operation.request) }),
            quorum.isReached(by: { node in
                operation.answered.contains(node)
                    || silent.contains { $0.status.node == node && !$0.status.isWorking }
            })
        else { return }
        operations[ticket] = nil
        if case .export = operation.purpose { return }
        finished.append(operation)
    }

    mutating func takeOutgoing(view: UInt64, effects: inout Deque<RoomServerEffect>) {
        guard hasOutgoing else { return }
        let peers = hasNewStatus ? [LedgerFrame.peers(links.map(\.status))] : []
        for index in links.indices {
            let frames = peers + links[index].outgoing
            guard !frames.isEmpty else { continue }
            effects.append(
                .sendToLedger(FrameBatch(view: view, frames: frames), on: links[index].id))
            links[index].outgoing = []
        }
        (hasNewStatus, hasOutgoing) = (false, false)
    }
}

/// A quorum of the voters, in which those that can store nothing count as agreeing.
struct DiskQuorum {
    let voters: Voters

    func isReached(by agrees: (NodeID) -> Bool) -> Bool {
        voters.isQuorum { $0.isVolatile || agrees($0.node) }
    }
}
