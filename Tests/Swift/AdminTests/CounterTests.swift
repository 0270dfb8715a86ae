import Link
import Monitoring
import Testing

@Suite struct CounterTests {
    /// Reports and files have these counts by their position. A new name goes to the end.
    @Test func `the kept counters come first, and stay in their places`() {
        let released = """
            matches_started matches_completed matches_abandoned matches_lost rooms_moved
            rooms_move_failed connections_new resumes_done resumes_failed messages refused
            turned_away_connection_limit turned_away_address_limit turned_away_origin visitors
            returned_1d returned_7d requests_in_time requests_missed server_errors seats_left
            rooms_restored rooms_dealt_anew down_seconds names_reported
            """.split(whereSeparator: \.isWhitespace).map(String.init)
        #expect(Counter.kept.compactMap(\.row.historyName).starts(with: released))
        #expect(Counter.kept.map(\.rawValue) == Array(Counter.kept.indices))
    }

    @Test(arguments: Counter.allCases)
    func `a counter is one sample of one metric`(counter: Counter) {
        let samples = Counts([counter: 7]).families(of: counter.row.part).flatMap { family in
            family.samples.map { (series: "\(family.name)\($0.labels)", value: $0.value) }
        }
        #expect(samples.count { $0.value == 7 } == 1)
        #expect(Set(samples.map(\.series)).count == samples.count)
    }
}
