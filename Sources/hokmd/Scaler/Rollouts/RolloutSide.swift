internal import JSON

/// The figures of the old or the new version in a `RolloutStatus`.
package struct RolloutSide: Equatable, Sendable {
    package let servers: Int
    package let starting: Int
    package let rooms: Int
    /// Within the last ten seconds.
    package let requests: Int
    package let errors: Int
    package let responseSeconds: Double?
    package let crashes: Int

    init(_ set: ServerSet, _ traffic: TrafficSample, crashes: Int) {
        (servers, starting, rooms) = (set.serving.count, set.starting, set.rooms)
        requests = Int(exactly: traffic.requests.rounded()) ?? 0
        errors = Int(exactly: traffic.errors.rounded()) ?? 0
        responseSeconds = traffic.responseSeconds
        self.crashes = crashes
    }

    var json: JSONValue {
        [
            "servers": .count(servers), "starting": .count(starting), "rooms": .count(rooms),
            "requests": .count(requests), "errors": .count(errors),
            "response_seconds": .figure(responseSeconds, digits: 6), "crashes": .count(crashes),
        ]
    }
}
