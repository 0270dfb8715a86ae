import Core
import TestSupport
import Testing

@testable import Policy

@Suite struct ForecastTests {
    private func predictive() throws -> Predictive {
        guard
            case .predictive(let predictive)? = try shipped().policies.first(where: {
                $0.name == "predictive"
            })?.body
        else { throw Missing() }
        return predictive
    }
    private struct Missing: Error {}

    /// A day like a tent: up from 6 to 18 o'clock, then down, between 300 and 1,740 players.
    private static func tent(_ minute: Int) -> Double {
        let hour = Double(minute % 1440) / 60
        return 300 + 1440 * (1 - abs(hour - 18) / 12).magnitude
    }

    private func fed(
        days: Int, quantile: Double? = nil, _ load: (Int) -> Double
    ) throws -> Forecaster {
        try fed(minutes: days * 1440, quantile: quantile, load)
    }

    /// - Parameter quantile: nil for the shipped one.
    private func fed(
        minutes: Int, quantile: Double? = nil, _ load: (Int) -> Double
    ) throws -> Forecaster {
        var predictive = try predictive()
        if let quantile { predictive.quantile = quantile }
        var forecaster = Forecaster(predictive)
        forecaster.setHorizon(out: 600, in: 900)
        for minute in 0..<minutes {
            forecaster.observe(load(minute), at: monday + .seconds(60 * minute))
        }
        return forecaster
    }

    @Test func `a forecast is unusable until there is enough history`() throws {
        #expect(
            try fed(minutes: 115) { _ in 500 }.forecast(from: 500).unusableReason == .shortHistory)
        var two = try fed(minutes: 125) { _ in 500 }
        #expect(two.forecast(from: 500).unusableReason == nil)
        two.observe(500, at: monday)
        #expect(two.forecast(from: 500).unusableReason == nil)
    }

    @Test func `a forecast is unusable while its own errors are large`() throws {
        var generator = SplitMix64(seed: 1)
        let wild = try fed(days: 3) { _ in Double.random(in: 0...2000, using: &generator) }
        #expect(wild.forecast(from: 500).unusableReason == .errors)
    }

    @Test func `a forecast is more careful on its first day`() throws {
        let load = { (minute: Int) in minute % 7 == 0 ? 530.0 : 500 }
        let (young, grown) = (try fed(minutes: 180, load), try fed(days: 2, load))
        let (first, later) = (young.forecast(from: 500), grown.forecast(from: 500))
        #expect(first.demandOut > later.demandOut + 10, "\(first) \(later)")
        #expect(later.demandOut < 540, "\(later)")
    }

    @Test func `in a collapse a forecast keeps the earlier demand, and learns nothing`() throws {
        var forecaster = try fed(days: 3) { _ in 1000 }
        let before = forecaster.forecast(from: 1000)
        var minute = 3 * 1440
        func feed(_ minutes: Int, isCollapsed: Bool, _ load: (Int) -> Double) {
            for passed in 0..<minutes {
                let now = monday + .seconds(60 * minute)
                forecaster.observe(load(passed), at: now, isCollapsed: isCollapsed)
                minute += 1
            }
        }
        feed(45, isCollapsed: true) { 100 + 20 * Double($0) }
        let during = forecaster.forecast(from: 300)
        #expect(during.demandOut >= 1000 && during.demandIn >= 1000 && during.level == 300)
        // It has come back, and is forgotten.
        feed(60, isCollapsed: false) { _ in 1000 }
        let after = forecaster.forecast(from: 1000)
        #expect(abs(after.demandOut - before.demandOut) < 2, "\(before) \(after)")
        #expect(abs(after.demandIn - before.demandIn) < 2, "\(before) \(after)")
    }

    @Test func `a constant load is forecast as constant`() throws {
        let forecast = try fed(days: 3) { _ in 800 }.forecast(from: 800)
        #expect(abs(forecast.demandOut - 800) < 5 && abs(forecast.demandIn - 800) < 5)
    }

    @Test(.tier(.check))
    func `a season is learned, and what rises at this time is expected to rise`() throws {
        // Nearly all minutes: the rarest errors are those of the hours in which the tent turns.
        let forecaster = try fed(days: 8, quantile: 0.99) { Self.tent($0) }
        // Midnight: half way down, so it falls.
        let forecast = forecaster.forecast(from: Self.tent(0))
        #expect(forecast.demandOut < Self.tent(0) * 1.05)
        let noon = try fed(days: 9, quantile: 0.99) { Self.tent($0 + 720) }
        // Shifted by half a day: midnight is noon, and it rises by two a minute.
        let rising = noon.forecast(from: Self.tent(720))
        #expect(rising.demandOut > Self.tent(720) + 15, "\(rising)")
        #expect(rising.demandOut < Self.tent(720) + 80, "\(rising)")
    }

    @Test func `a forecast is bounded whatever the errors`() throws {
        var forecaster = Forecaster(try predictive())
        for minute in 0..<4000 {
            forecaster.observe(minute % 97 == 0 ? 100_000 : 10, at: monday + .seconds(60 * minute))
        }
        let bound: Double = 10 * 1.6 + 60
        #expect(forecaster.forecast(from: 10).demandOut <= bound)
    }

    @Test func `a gap is unknown and not zero`() throws {
        var forecaster = try fed(days: 8) { Self.tent($0) }
        forecaster.observe(900, at: monday + .seconds(60 * (8 * 1440 + 300)))
        let forecast = forecaster.forecast(from: 900)
        #expect(
            forecast.unusableReason == nil && forecast.demandOut >= 900 && forecast.demandOut < 1100
        )
    }

    @Test func `seasons also turn before 1970`() throws {
        var forecaster = Forecaster(try predictive())
        for minute in -3000...3000 {
            forecaster.observe(500, at: Moment(seconds: Int64(60 * minute)))
        }
        #expect(abs(forecaster.forecast(from: 500).demandOut - 500) < 5)
    }

    @Test func `a quantile of errors is where it belongs`() {
        var histogram = ErrorHistogram()
        #expect(histogram.quantile(0.99) == 0)
        for value in 1...1000 { histogram.add(Double(value) / 100) }
        #expect(abs(histogram.quantile(0.5) - 5) < 0.3)
        #expect(abs(histogram.quantile(0.99) - 9.9) < 0.4)
        #expect(abs(histogram.meanSize - 5) < 0.1)
        histogram.add(-1e9)
        histogram.add(1e9)
        #expect(histogram.quantile(0.5).isFinite)
    }
}
