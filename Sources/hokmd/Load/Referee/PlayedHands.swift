internal import JSON

/// Digests of the latest hands at a table, to check replays and that no deal is used
/// twice.
struct PlayedHands {
    /// More than the 73 hands that three players can need for 25 points.
    private static let handsMax = 100

    /// The digest is nil while the hand runs, and if some of its events are unknown.
    private var hands: [(commitment: JSONValue, digest: UInt64?)] = []
    private var running: TreeDigest?

    /// Applies public events that follow the earlier ones without a gap.
    mutating func apply(_ events: [JSONValue]) -> [Finding] {
        var findings: [Finding] = []
        for event in events where !event.isSeatingEvent && !event.isPrivateEvent {
            switch event["type"]?.string {
            case "turn", "said", "emoted": break
            case "deal":
                let commitment = event["commitment"] ?? .null
                if hands.contains(where: { $0.commitment == commitment }) {
                    findings.add(.commitment, "an earlier hand had \(event)")
                }
                hands = hands.suffix(Self.handsMax) + [(commitment, nil)]
                running = TreeDigest()
            case "hand":
                running?.add(event)
                if let running { hands[hands.count - 1].digest = running.value }
                running = nil
            default: running?.add(event)
            }
        }
        return findings
    }

    /// Records that no viewer got some events.
    mutating func skipEvents() { running = nil }

    /// Checks the events of a `replay`.
    func check(replay events: [JSONValue]) -> Finding? {
        var replayed = PlayedHands()
        _ = replayed.apply(events)
        guard replayed.hands.count == 1, let digest = replayed.hands[0].digest else {
            return Finding(.replay, "not one whole hand: \(events)")
        }
        let played = hands.last { $0.commitment == replayed.hands[0].commitment }?.digest
        guard let played, played != digest else { return nil }
        return Finding(.replay, "the hand was played differently: \(events)")
    }
}
