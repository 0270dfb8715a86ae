import Core
import Policy
import Testing

@Suite struct CollectorTests {
    private func collect(_ collector: MetricCollector, _ names: [String], after seconds: Int)
        -> ClusterMetrics
    {
        collector.metrics(
            serving: names, starting: 0, startTime: nil, at: monday + .seconds(seconds),
            staleAfter: .seconds(30))
    }

    @Test func `metrics are summed over the servers that report`() {
        var collector = MetricCollector()
        for (name, players) in [("a", 10.0), ("b", 30), ("c", 20)] {
            collector.receive([.players: players], from: name, at: monday)
        }
        let players = collect(collector, ["a", "b", "c"], after: 1)[.players]
        #expect(
            players
                == MetricSummary(fresh: 3, expected: 3, sum: 60, smallest: 10, largest: 30, p95: 30)
        )
    }

    @Test func `a silent server counts with its last value, and is still expected`() {
        var collector = MetricCollector()
        collector.receive([.players: 10], from: "a", at: monday)
        collector.receive([.players: 30], from: "b", at: monday + .seconds(20))
        let some = collect(collector, ["a", "b", "new"], after: 40)[.players]
        #expect(some.fresh == 1 && some.expected == 3 && some.value(.sum) == 40)
        let none = collect(collector, ["a", "b"], after: 51)[.players]
        #expect(
            none.value(.sum) == nil && none.value(.largest) == nil
                && none.coverage(0.6) == .insufficient)
    }

    @Test func `a server that has just joined has no players until it reports some`() {
        var collector = MetricCollector()
        collector.updateServing(["a"], at: monday)
        for second in 0...60 {
            collector.receive([.players: 60], from: "a", at: monday + .seconds(second))
        }
        collector.updateServing(["a", "new"], at: monday + .seconds(60))
        let joined = collect(collector, ["a", "new"], after: 60)[.players]
        #expect(joined.value(.sum) == 60 && joined.coverage(0.6) == .awaited)
        // The time for its first report is over, so its report is now missing.
        collector.receive([.players: 60], from: "a", at: monday + .seconds(91))
        collector.updateServing(["a", "new"], at: monday + .seconds(91))
        let silent = collect(collector, ["a", "new"], after: 91)[.players]
        #expect(silent.value(.sum) == 60 && silent.coverage(0.6) == .insufficient)
        collector.receive([.players: 5], from: "new", at: monday + .seconds(92))
        #expect(collect(collector, ["a", "new"], after: 92)[.players].value(.sum) == 65)
    }

    @Test func `a counter becomes a rate`() {
        var collector = MetricCollector()
        collector.receive([.roomsCreated: 100], from: "a", at: monday)
        #expect(collect(collector, ["a"], after: 1)[.roomsCreated].value(.rate) == nil)
        collector.receive([.roomsCreated: 130], from: "a", at: monday + .seconds(10))
        #expect(collect(collector, ["a"], after: 10)[.roomsCreated].value(.rate) == 3)
    }

    @Test func `a server that was restarted has a rate from its second report on`() {
        var collector = MetricCollector()
        func report(_ total: Double, instance: UInt64, after seconds: Int) -> Double? {
            collector.receive(
                [.networkOut: total], from: "a", instance: instance, at: monday + .seconds(seconds))
            return collect(collector, ["a"], after: seconds)[.networkOut].value(.rate)
        }
        #expect(report(1_000, instance: 1, after: 0) == nil)
        #expect(report(1_050, instance: 1, after: 10) == 5)
        // Whether the new total is larger or smaller than the old one, it is no traffic of ten seconds.
        #expect(report(9_000_000, instance: 2, after: 20) == 5)
        #expect(report(9_000_020, instance: 2, after: 30) == 2)
        #expect(report(100, instance: 3, after: 40) == 2)
        #expect(report(130, instance: 3, after: 50) == 3)
    }

    @Test func `a total that falls while the server lives counts as nothing sent`() {
        var collector = MetricCollector()
        var rates: [Double] = []
        for (second, total) in [150_000_000, 149_996_000, 149_992_000, 149_993_000].enumerated() {
            collector.receive(
                [.networkOut: Double(total)], from: "a", instance: 7, at: monday + .seconds(second))
            let metric = collect(collector, ["a"], after: second)[.networkOut]
            if let rate = metric.value(.rate) { rates.append(rate) }
        }
        #expect(rates == [0, 0, 1_000])
    }

    @Test func `reports that were held up and arrive together make no burst`() {
        var collector = MetricCollector()
        let times = [0, 3_000, 3_001, 3_002, 4_000]
        for (index, time) in times.enumerated() {
            collector.receive(
                [.requests: Double(index) * 100], from: "a", instance: 7,
                at: monday + .milliseconds(time))
            let rate = collect(collector, ["a"], after: 4)[.requests].value(.rate) ?? 0
            #expect(rate <= 301, "\(rate) after \(time) ms")
        }
    }

    @Test(arguments: [Double.nan, .infinity, -1])
    func `invalid values are ignored`(value: Double) {
        var collector = MetricCollector()
        collector.receive([.cpu: value], from: "a", at: monday)
        #expect(collect(collector, ["a"], after: 0)[.cpu].fresh == 0)
    }

    @Test func `the reports of removed servers are deleted`() {
        var collector = MetricCollector()
        collector.receive([.cpu: 0.5], from: "a", at: monday)
        collector.keep(["b"])
        #expect(collect(collector, ["a"], after: 0)[.cpu].fresh == 0)
    }

    @Test func `after a clock was put back a counter goes on from there`() {
        var collector = MetricCollector()
        collector.receive([.roomsCreated: 100], from: "a", at: monday + .seconds(90_000))
        collector.receive([.roomsCreated: 110], from: "a", at: monday)
        collector.receive([.roomsCreated: 130], from: "a", at: monday + .seconds(10))
        #expect(collect(collector, ["a"], after: 10)[.roomsCreated].value(.rate) == 2)
    }
}
