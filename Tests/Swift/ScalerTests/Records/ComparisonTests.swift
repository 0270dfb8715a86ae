import Core
import JSON
import Link
import Platform
import Policy
import Testing

@testable import Scaler

@Suite struct ComparisonTests {
    private var fixture: RecordsFixture

    init() throws { fixture = try RecordsFixture(active: "lavish") }

    private mutating func begins(after hours: Double, days: Int = 9, isCritical: Bool = false)
        -> Bool
    {
        fixture.comparisons.begin(
            at: monday + .seconds(hours * 3_600), recordedMinutes: days * 1_440,
            hasCriticalAlarm: isCritical)
    }

    private func comparison(while proceeds: () -> Bool = { true }) -> PolicyComparison {
        PolicyComparison(
            fixture.scaler.machine.policy, history: fixture.records.history.demand, startTime: nil,
            at: monday, step: .seconds(600), while: proceeds)
    }

    private mutating func compare() throws -> JSONValue {
        _ = begins(after: 0)
        fixture.comparisons.finish(comparison())
        return try fixture.ask(.policies)
    }

    @Test mutating func `the cheapest policy without a shortage is suggested`() throws {
        fixture.record(-1_200..<0, players: 200, waiting: 70, servers: 8)
        let answer = try compare()
        #expect(answer["spent"] == 96 && answer["suggestion"] == "buffer:10")
        let calm = try #require(answer["policies"]?[1])
        // A backtest begins with enough servers, so its first step is not short.
        #expect(calm["name"] == "calm" && calm["short_minutes"] == 1_190)
        #expect(calm["players_waited"] == 70 && calm["least_free"] == 0)
        #expect(
            answer["policies"]?[3]?["cost"] == 36 && answer["policies"]?[3]?["least_free"] == 0.1)
        #expect(answer["policies"]?[3]?["seats"]?[671] == 300)
        fixture.comparisons.policyChanged()
        #expect(try fixture.ask(.policies)["suggestion"] == .null)
    }

    @Test mutating func `nothing is suggested if the backtest misses what was spent`() throws {
        fixture.record(-1_200..<0, players: 270, servers: 7)
        #expect(try compare()["suggestion"] == .null)
    }

    @Test mutating func `nothing is suggested that saves less than three percent`() throws {
        fixture.record(-1_200 ..< -100, players: 700, servers: 8)
        fixture.record(-100..<0, players: 600, servers: 8)
        let result = comparison()
        #expect(try #require(result["buffer:10"]).week.cost < result.rows[0].week.cost)
        #expect(result.suggestion(insteadOf: "lavish") == nil)
    }

    @Test mutating func `a shortage before the week counts, and a gap costs nothing`() throws {
        fixture.record(-10_300 ..< -10_200, players: 150, servers: 8)
        fixture.record(-10_200 ..< -10_100, players: 390, servers: 8)
        fixture.record(-600..<0, players: 150, servers: 8)
        let answer = try compare()
        #expect(answer["policies"]?[1]?["short_minutes"] == 0)
        #expect(answer["suggestion"] == "busy" && answer["deviation"] == 0)
        #expect(answer["policies"]?[0]?["seats"]?[100] == .null)
    }

    @Test mutating func `servers that the scaler did not launch carry players for free`() throws {
        var metrics = minuteMetrics(players: 350, servers: 3, policy: try pricedPolicy())
        for minute in monday.minute - 600..<monday.minute {
            // The other server restarts in the last minute.
            metrics[.externalCapacity] = minute == monday.minute - 1 ? 0 : 1
            fixture.records.history.add(metrics, of: minute, now: minute)
        }
        #expect(abs(try #require(comparison().deviation(of: "buffer:10"))) < 0.001)
    }

    @Test mutating func `when the time is over, only finished policies are kept`() {
        fixture.record(-60..<0, players: 100, servers: 8)
        var calls = 0
        let result = comparison {
            calls += 1
            return calls <= 3
        }
        #expect(result.rows.map(\.name) == ["lavish"])
    }

    @Test mutating func `a new scaler lists the policies with the servers that they ask for`()
        throws
    {
        fixture.scaler.players = 250
        try fixture.run(5)
        let answer = try fixture.ask(.policies)
        #expect(answer["policies"]?.array?.map { $0["wanted_now"]?.int } == [8, 2, 4, 3, 3, 4])
        #expect(answer["begins_at"] == "2027-03-09T23:59:00Z" && answer["computed_at"] == .null)
    }

    @Test mutating func `it runs daily at four and after an edit, at most once an hour`() {
        fixture.record(-60..<0, players: 100, servers: 8)
        let early = [begins(after: 0, days: 8), begins(after: 0, isCritical: true)]
        #expect(early == [false, false])
        var runs: [Double] = []
        for hours in stride(from: 0, to: 30, by: 0.25) {
            if [10, 10.25].contains(hours) { fixture.comparisons.policyChanged() }
            guard begins(after: hours) else { continue }
            runs.append(hours)
            fixture.comparisons.finish(comparison())
        }
        #expect(runs == [0, 4, 10, 11, 28])
    }

    @Test mutating func `the thread has the lowest priority`() async throws {
        fixture.record(-3..<0, players: 100, servers: 8)
        let (thread, policy) = (ComparisonThread(), try pricedPolicy())
        defer { thread.stop() }
        let history = fixture.records.history.demand
        let result = await withCheckedContinuation { continuation in
            thread.compare(policy, history: history, startTime: nil, at: monday) {
                continuation.resume(returning: $0)
            }
        }
        #expect(result.rows.count == 6)
        let status =
            (try? File.read("/proc/self/task/\(thread.id ?? "")/stat", bytesMax: 1_000)) ?? []
        let fields = String(decoding: status, as: UTF8.self).split(separator: ")").last
        #expect(fields?.split(separator: " ")[16] == "19")
    }
}
