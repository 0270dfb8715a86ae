internal import Core
internal import JSON
internal import Link
internal import Monitoring
internal import Policy

/// The answer to `/v1/history`.
struct HistoryAnswer {
    let snapshot: RecordsSnapshot

    private var history: FigureHistory { snapshot.records.history }
    private var now: Int64 { snapshot.now.minute }

    private static let series: [(name: String, figure: Figure, digits: Int)] = [
        ("players", .players, 1), ("players_max", .playersMax, 0), ("seats", .seats, 0),
        ("waiting", .waitingMax, 0), ("servers", .servers, 1), ("rooms", .rooms, 1),
        ("connections", .connections, 1), ("cpu", .cpu, 3), ("cpu_max", .cpuMax, 3),
        ("commit_p99_seconds", .commitP99, 5),
    ]
    private static let forecastMinutes: Int64 = 120

    func json(_ range: HistoryRange) -> JSONValue {
        let rollup = history.rollup(of: range)
        let window = rollup.window(at: now)
        let length = rollup.stepMinutes
        let first = window.first { rollup.steps[$0] != nil } ?? window.upperBound
        let steps = (first...window.upperBound).map { rollup.steps[$0] }
        let weekAgo = (first...window.upperBound).map {
            history.demand.slice(from: $0 * length - DemandHistory.minutesPerWeek, count: length)
        }
        let json: JSONValue = [
            "range": .string(range.rawValue), "source": .string(snapshot.source),
            "start": .time(Moment(minute: first * length)), "step_seconds": .int(length * 60),
            "totals": totals(of: rollup), "forecast": forecast(stepMinutes: length),
            "week_ago": .array(weekAgo.map { .figure($0.meanPlayers, digits: 1) }),
            "refused": .array(steps.map { .figure($0.flatMap(Self.refusedPerMinute), digits: 2) }),
        ]
        let series = Self.series.map { name, figure, digits in
            (name, JSONValue.array(steps.map { .figure($0?[figure], digits: digits) }))
        }
        return json.adding(series)
    }

    private static func refusedPerMinute(_ figures: PeriodFigures) -> Double? {
        // The stored minutes of 0.1.0 have neither pauses nor counts.
        guard figures[.pauseMax] != nil, let seconds = figures[.seconds] else { return nil }
        return Double(figures.counts[.refused]) * 60 / max(seconds, 60)
    }

    private func forecast(stepMinutes: Int64) -> JSONValue {
        let ahead = Self.forecastMinutes
        guard let estimate = SeasonalEstimate(history.demand, now: now, behind: 60, ahead: ahead)
        else { return .null }
        let players = stride(from: now, through: now + ahead, by: Int(stepMinutes)).map {
            JSONValue.figure(estimate.players(from: $0, count: stepMinutes), digits: 1)
        }
        return [
            "start": .time(Moment(minute: now)), "step_seconds": .int(stepMinutes * 60),
            "players": .array(players),
        ]
    }

    private func totals(of rollup: Rollup) -> JSONValue {
        let total = rollup.total(at: now)
        let start = Moment(minute: rollup.window(at: now).lowerBound * rollup.stepMinutes)
        let events = snapshot.records.timeline.events.values.filter { $0.at >= start }
        let changes = events.compactMap(\.change)
        let starts = changes.filter { $0.state == .ready }.compactMap(\.seconds).sorted()
        let json: JSONValue = [
            "pause_max_seconds": .figure(total[.pauseMax], digits: 3),
            "short_minutes": .figure(total[.shortSeconds].map { $0 / 60 }, digits: 2),
            "last_short_at": .time(history.lastShortMinute.map(Moment.init(minute:))),
            "scalings": .count(changes.count),
            "launches_failed": .count(events.count { $0.id.hasPrefix(ScalingWatch.launchFailure) }),
            "ready_seconds": .figure(starts.isEmpty ? nil : starts[starts.count / 2], digits: 1),
            "turned_away_reason": .text(total.counts.turnedAwayReason),
        ]
        return json.adding(total.counts.totals.map { ("\($0.name)", .figure($0.value)) })
    }
}
