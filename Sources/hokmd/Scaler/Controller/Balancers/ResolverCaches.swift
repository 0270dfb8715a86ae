internal import Core
internal import JSON
internal import Policy

/// Tracks the answers that resolvers may have with a longer time to live than the policy has now.
///
/// It is a part of the scalers' state, because operators lower that time just before they restart machines.
struct ResolverCaches: Equatable, Sendable {
    /// The longest time to live that the DNS may have.
    private var timeToLive = Duration.zero
    /// The longer time to live that it had before, and when that was replaced.
    private var former = Duration.zero
    private var replacedAt: Moment?

    /// A call that fails may still have changed the DNS.
    mutating func willPublish(with time: Duration) { timeToLive = max(timeToLive, time) }

    mutating func hasPublished(with time: Duration, at now: Moment) {
        if time < timeToLive {
            former = max(timeToLive, formerLeft(at: now))
            replacedAt = now
        }
        timeToLive = time
    }

    /// Whether no answer lives longer than this time.
    func expire(within time: Duration, at now: Moment) -> Bool {
        timeToLive <= time && formerLeft(at: now) <= .zero
    }

    private func formerLeft(at now: Moment) -> Duration {
        replacedAt.map { former - (now - $0) } ?? .zero
    }

    mutating func mapTimes(_ map: (Moment) -> Moment) {
        replacedAt = replacedAt.map(map)
    }
}

extension ResolverCaches {
    var json: JSONValue? {
        guard self != Self() else { return nil }
        return [
            "ttl": .int(timeToLive.wholeMilliseconds), "former": .int(former.wholeMilliseconds),
            "replacedAt": replacedAt?.json ?? .null,
        ]
    }

    init(json: JSONValue?) {
        func time(_ key: String) -> Duration {
            min(.milliseconds(max(json?[key]?.int ?? 0, 0)), PolicyLimits.durationMax)
        }
        timeToLive = time("ttl")
        former = time("former")
        replacedAt = Moment(json: json?["replacedAt"])
    }
}
