internal import ClusterModel
internal import Core
internal import StoreMessages

/// Decides which node posts the primary's events to the site, and posts events on behalf of other primaries.
///
/// One node may be unable to reach the site, or have a wrong secret. So after a failure the next node with a
/// webhook becomes the *courier*, and stays it until one of its own requests fails. The schedule stays with the
/// primary, so a site that is down gets no more requests than from one node.
struct Couriers {
    /// Nil for this node.
    private var current: NodeID?
    /// The running requests of this node's primary, by the keys of their events.
    private var running: [String: (courier: NodeID, until: Instant)] = [:]
    private var ended: [BatchProposal.Outcome] = []
    /// The primaries for which this node has running requests.
    private var errands: [String: NodeID] = [:]

    /// A request to the site takes up to 15 s.
    private static let answerMax = Duration.seconds(20)

    var deadline: Instant? { running.values.lazy.map(\.until).min() }

    // MARK: At the primary

    mutating func send(_ entry: SiteEntry, in turn: inout StoreTurn) {
        guard let courier = current, Self.mayPost(courier, in: turn) else {
            current = nil
            running[entry.key] = (turn.own.id, .never)
            return turn.effects.append(.deliver(entry))
        }
        running[entry.key] = (courier, turn.now + Self.answerMax)
        turn.send(.post(entry), to: courier)
    }

    mutating func finish(
        _ key: String, _ outcome: DeliveryOutcome, by courier: NodeID, in turn: StoreTurn
    ) {
        guard running[key]?.courier == courier else { return }
        running[key] = nil
        ended.append(.init(key: key, outcome: outcome))
        guard outcome != .accepted, courier == current ?? turn.own.id else { return }
        let next = turn.roster.nodes.keys.ring(from: courier).first {
            $0 != courier && ($0 == turn.own.id || Self.mayPost($0, in: turn))
        }
        current = next == turn.own.id ? nil : next
    }

    /// Ends the requests whose couriers are gone or silent.
    mutating func expire(in turn: inout StoreTurn) {
        let lost = running.filter { _, request in
            request.until <= turn.now
                || request.courier != turn.own.id && !turn.roster.isPresent(request.courier)
        }
        for (key, request) in lost.sorted(by: { $0.key < $1.key }) {
            let outcome = DeliveryOutcome.failed(
                reason: "the node that posted it has not answered", retryAfter: nil)
            finish(key, outcome, by: request.courier, in: turn)
        }
    }

    /// Passes the ends of requests on, and returns whether there were any.
    mutating func flush(into outcomes: inout [BatchProposal.Outcome]) -> Bool {
        defer { ended.removeAll() }
        outcomes += ended
        return !ended.isEmpty
    }

    private static func mayPost(_ node: NodeID, in turn: StoreTurn) -> Bool {
        turn.roster.nodes[node]?.hasWebhook == true && turn.roster.isPresent(node)
            && !turn.roster.isLeaving(node) && turn.links.reaches(node)
    }

    // MARK: At the courier

    mutating func accept(_ entry: SiteEntry, from primary: NodeID, in turn: inout StoreTurn) {
        guard turn.roster.nodes[turn.own.id]?.hasWebhook == true,
            errands.updateValue(primary, forKey: entry.key) == nil
        else { return }
        turn.effects.append(.deliver(entry))
    }

    /// Handles the end of a request of this node to the site.
    mutating func posted(_ key: String, _ outcome: DeliveryOutcome, in turn: inout StoreTurn) {
        guard let primary = errands.removeValue(forKey: key) else {
            return finish(key, outcome, by: turn.own.id, in: turn)
        }
        turn.send(.posted(key: key, outcome), to: primary)
    }
}
