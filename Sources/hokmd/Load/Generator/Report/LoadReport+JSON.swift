package import JSON
internal import NIOCore

/// The report as JSON.
extension LoadReport {
    package func json(_ bounds: Bounds) -> JSONValue {
        let failures = failures(bounds)
        return [
            "title": .string(title), "passed": .bool(failures.isEmpty),
            "failures": .array(failures.map { .string($0) }),
            "time_ms": Self.milliseconds(time),
            "processor_ms": Self.milliseconds(processorTime),
            "players": Self.number(players), "tables": Self.number(statistics.tables),
            "unseated": Self.number(statistics.unseated), "moves": Self.number(statistics.moves),
            "matches": Self.number(statistics.matches),
            "latency": [
                "connect": Self.json(statistics.latencies.connect),
                "join": Self.json(statistics.latencies.join),
                "event": Self.json(statistics.latencies.event),
                "resume": Self.json(statistics.latencies.resume),
            ],
            "lost_moves": Self.number(statistics.lostMoveCount),
            "ended_rooms": Self.number(statistics.endedRooms.count),
            "new_deals": Self.number(statistics.newDeals),
            "closed_sockets": Self.number(statistics.closedSockets.count),
            "faults": Self.number(statistics.faults.count),
            "strange": Self.number(statistics.unexpectedMessages.count),
            "waiting_notices": Self.number(statistics.waitingNotices),
            "refusals": .object(
                statistics.refusals.sorted { $0.key < $1.key }.map {
                    JSONValue.Member($0.key, Self.number($0.value))
                }),
            "wrongs": .array(problems.map { .string($0) }),
            "blows": .array(disruptions.map(Self.json)),
            "samples": .array(statistics.samples.map(Self.json)),
        ]
    }

    private static func json(_ latency: Latency) -> JSONValue {
        [
            "count": number(latency.count), "p50_ms": milliseconds(latency.percentile(50)),
            "p90_ms": milliseconds(latency.percentile(90)),
            "p99_ms": milliseconds(latency.percentile(99)),
            "p999_ms": milliseconds(latency.percentile(99.9)),
            "max_ms": milliseconds(latency.max),
        ]
    }

    private static func json(_ disruption: DisruptionReport) -> JSONValue {
        [
            "name": .string(disruption.name), "count": number(disruption.count),
            "rooms_that_waited": number(disruption.stalls.times.count),
            "p50_ms": milliseconds(disruption.stalls.share(0.5)),
            "p99_ms": milliseconds(disruption.stalls.share(0.99)),
            "max_ms": milliseconds(disruption.stalls.max),
        ]
    }

    private static func json(_ sample: ClientSample) -> JSONValue {
        [
            "time_ms": milliseconds(sample.time), "players": number(sample.players),
            "seated": number(sample.seated), "moves": number(sample.moves),
            "p50_ms": milliseconds(sample.median), "p99_ms": milliseconds(sample.p99),
            "refusals": number(sample.refusals), "wrongs": number(sample.problems),
            "max_ms": milliseconds(sample.max),
        ]
    }

    private static func number(_ number: Int) -> JSONValue { .int(Int64(number)) }

    private static func milliseconds(_ time: TimeAmount) -> JSONValue {
        .double(Double(time.nanoseconds / 1_000) / 1_000)
    }
}
