package import Core
internal import Gossip

// The controller: a function outside the cluster that starts and ends nodes during a run, like a
// scaler's provisioner.
extension World {
    /// Calls `body` now, and then each time at the moment that it returned. May be called only
    /// once.
    package mutating func control(scales: Bool = true, _ body: @escaping (inout World) -> Instant) {
        precondition(controller == nil, "a world has only one controller")
        controller = body
        hasScaler = scales
        eventQueue.add(.control, at: now)
    }

    mutating func control() {
        guard let controller else { return }
        for index in drainOrders.sorted() { drain(index) }
        drainOrders = []
        let next = controller(&self)
        guard next != .never else { return }
        eventQueue.add(.control, at: max(next, now.advanced(by: .milliseconds(1))))
    }

    /// Ends the run with a violation that the controller found.
    package mutating func reportViolation(_ invariant: Violation.Invariant, _ text: String) {
        fail((invariant, text))
    }

    /// Ends a node for good. A running node drains first and leaves when the cluster can continue
    /// without it. A node that is down is never started again.
    ///
    /// - Returns: whether the node is leaving or has left.
    package mutating func retire(_ index: Int) -> Bool {
        switch nodes[index].state {
        case .up:
            drain(index)
            return true
        case .paused: return false
        case .down:
            guard !nodes[index].hasGone else { return true }
            guard canLose([index], isForGood: true) else { return false }
            nodes[index].lifecycle = .departed
            return true
        }
    }

    mutating func sendReachability(_ index: Int) {
        sendToActors(
            index,
            .reachability(
                seesMajority: nodes[index].views.seesMajority, isIsolated: nodes[index].isolated))
    }

    // MARK: Orders to drain

    /// The format replaces the product's `Envelope`: the kind, the node, its instance.
    private static let drainKind: UInt8 = 3
    private static let drainBytes = 17

    mutating func announceDrain(of id: NodeID, instance: UInt64, at index: Int) {
        let words = [id.rawValue, instance].flatMap { word in
            (0..<8).map { UInt8(truncatingIfNeeded: word >> (8 * $0)) }
        }
        nodes[index].swim.announce([Self.drainKind] + words, now: local(index))
        receiveDrainRequest([Self.drainKind] + words, at: index)
    }

    mutating func receiveDrainRequest(_ bytes: [UInt8], at index: Int) {
        guard controller != nil, bytes.count == Self.drainBytes, bytes[0] == Self.drainKind else {
            return
        }
        func word(_ start: Int) -> UInt64 {
            bytes[start..<start + 8].reversed().reduce(0) { $0 << 8 | UInt64($1) }
        }
        guard word(1) == nodes[index].id.rawValue,
            word(9) == nodes[index].swim.own.incarnation.instance
        else { return }
        drainOrders.insert(index)
    }
}
