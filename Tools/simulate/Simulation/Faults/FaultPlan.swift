package import Core
internal import Gossip

/// The faults of one run, derived from its seed: the size of the cluster, and the kinds, strength
/// and duration of the faults.
package struct FaultPlan: Sendable {
    package let nodes: Int
    /// How many of the nodes found the cluster together. The others join.
    package let founders: Int
    /// The greatest number of nodes that are not leaving, including nodes that join later. Most
    /// clusters keep their initial size, since the cost of a step grows with its square.
    package let stayingMax: Int
    /// Whether the first node is the only one that no scaler launched.
    package let isOneMachine: Bool
    package let kinds: [FaultKind]
    package let conditions: Conditions
    package let faultDuration: Duration
    /// The time between two faults.
    package let interval: ClosedRange<Duration>

    package init(
        nodesMax: Int, minutes: Double, interval: Duration? = nil,
        without excluded: [FaultKind] = [],
        using random: inout Randomness
    ) {
        let most =
            switch random.pick(0...9) {
            case 0...5: 7
            case 6...8: 20
            default: 50
            }
        nodes = random.pick(min(3, nodesMax)...max(min(3, nodesMax), min(most, nodesMax)))
        // These values come from a copy of the random generator, so that the rest of each seed's
        // plan does not depend on them.
        var aside = random
        stayingMax = aside.chance(0.2) ? 2 * nodesMax : nodesMax
        isOneMachine = aside.chance(0.15)
        founders = random.pick(1...min(5, nodes))
        let share = Double(random.pick(1...6)) / 10
        var kinds = FaultKind.allCases.filter { kind in
            FaultKind.drawnAside.contains(kind) ? aside.chance(share) : random.chance(share)
        }
        // Some faults are only possible after others. This ensures that at least one fault can
        // always be injected.
        if !kinds.contains(.crash) { kinds.append(.stall) }
        self.kinds = kinds.filter { !excluded.contains($0) }
        conditions = FaultPlan.conditions(kinds, using: &random)
        faultDuration = .milliseconds(Int(minutes * 60_000 * Double(random.pick(30...100)) / 100))
        let slow = Int64(random.pick(1...12)) * 250
        self.interval =
            interval.map { $0 / 2...$0 * 3 / 2 }
            ?? .milliseconds(slow / 10)...(.milliseconds(slow * 2))
    }

    private static func conditions(
        _ kinds: [FaultKind], using random: inout Randomness
    ) -> Conditions {
        var conditions = Conditions()
        for kind in kinds {
            let share = Double(random.pick(1...100)) / 100
            switch kind {
            case .loss: conditions.loss = 0.4 * share
            case .delay:
                let most = Int64(150_000 * share)
                conditions.delay = .microseconds(most / 20)...(.microseconds(most))
            case .duplication: conditions.duplication = 0.3 * share
            case .reordering:
                conditions.reordering = 0.3 * share
                conditions.reorderingMax = .milliseconds(Int64(10 + 490 * share))
            case .corruption: conditions.corruption = 0.1 * share
            case .replay: conditions.replay = 0.2 * share
            case .streamReset: conditions.streamReset = 0.3 * share
            default: break
            }
        }
        return conditions
    }
}
