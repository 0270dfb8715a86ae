internal import Core
internal import Gossip
internal import Simulation
internal import StoreMessages

/// The site's receiver of webhooks, with its faults.
final class WebhookEndpoint {
    private enum Condition: CaseIterable {
        case healthy, down, slow, failing
        /// Takes the event, and the answer is lost.
        case forgetful
        /// Answers 429 with `Retry-After`.
        case busy
        /// The firewall of every other node drops the requests.
        case unreachableForSome
    }

    private let oracle: ResultPromise
    private unowned let players: SimulatedPlayers
    private var random: Randomness
    private var condition = Condition.healthy
    private var changesAt = Instant.origin
    /// The share of the time in which the site has a fault.
    var faultShare: Double
    /// The nodes whose requests are dropped for good.
    var blocked: Set<Int> = []

    /// The product's limit for a request.
    private static let timeMax = Duration.seconds(15)

    init(_ oracle: ResultPromise, players: SimulatedPlayers, seed: UInt64) {
        self.oracle = oracle
        self.players = players
        random = Randomness(seed: seed)
        faultShare = [0, 0.3, 0.6, 0.9][random.pick(0...3)]
    }

    /// The time for one way between a node and the site.
    func drawDelay() -> Duration { .milliseconds(random.pick(1...40)) }

    /// Returns what the node learns of its request, and after which time.
    func receive(_ body: [UInt8], id: String, from node: Int) -> (DeliveryOutcome, Duration) {
        if changesAt <= players.now {
            let fault = Condition.allCases[random.pick(1...Condition.allCases.count - 1)]
            condition = random.chance(faultShare) ? fault : .healthy
            changesAt = players.now.advanced(by: .milliseconds(random.pick(1_000...40_000)))
        }
        if players.faultsEndedAt != nil { condition = .healthy }
        players.reader?("the site is \(condition), and n\(node) posts \(id)")
        let timeout = (DeliveryOutcome.failed(reason: "timeout", retryAfter: nil), Self.timeMax)
        // Also a request that fails must never have other contents.
        let isTaken: Bool
        defer { oracle.posted(body, id: id, isTaken: isTaken) }
        switch condition {
        case _ where blocked.contains(node):
            isTaken = false
            return timeout
        case .down, .failing:
            isTaken = condition == .failing && random.chance(0.5)
            return (isTaken ? .accepted : .failed(reason: "500", retryAfter: nil), drawDelay())
        case .busy:
            isTaken = false
            return (
                .failed(reason: "429", retryAfter: .seconds(random.pick(1...20))), drawDelay()
            )
        case .unreachableForSome where node.isMultiple(of: 2):
            isTaken = false
            return timeout
        case .forgetful:
            isTaken = true
            return random.chance(0.5)
                ? timeout : (.failed(reason: "reset", retryAfter: nil), drawDelay())
        case .slow:
            isTaken = true
            return (.accepted, .milliseconds(random.pick(500...14_000)))
        case .healthy, .unreachableForSome:
            isTaken = true
            return (.accepted, drawDelay())
        }
    }
}
