/// The trend and the noise of the demand in the last minutes and hours.
struct RecentDemand: Equatable, Sendable {
    /// The demand at the end of each of the last minutes, in the order of time.
    private var levels: [Double] = []
    /// Exponential means of the demand, one for each of `lags`.
    private var means: [Double] = []
    /// The mean size of a minute's change over the last day, in units of `scatter`.
    private var usualStep = 0.0
    private var stepCount = 0.0
    /// The mean square of a minute's change over the last `volatilityMinutes`, in the same units.
    private var recentSquare = 0.0

    /// The time constants of the means, in minutes.
    static let lags = [3.0, 10, 30, 90]
    /// A lower demand than this is treated as if it had this value.
    static let levelMin = 10.0
    private static let volatilityMinutes = 10.0
    /// Ten minutes often have this much more noise than a day by chance.
    private static let volatilityTolerance = 1.1
    private static let surgeMinutes = 3
    /// A rise of more standard deviations than this is a surge.
    private static let surgeDeviations = 3.5

    /// Returns the standard deviation of a number of players who come and go independently.
    static func scatter(_ level: Double) -> Double { max(level, levelMin).squareRoot() }

    var level: Double { levels.last ?? 0 }

    /// - Parameter isContinuous: false after a gap or an outage. The step from the previous minute
    ///   is then neither trend nor noise.
    mutating func append(mean: Double, last: Double, isContinuous: Bool) {
        let step = last - level
        if levels.isEmpty {
            means = Self.lags.map { _ in mean }
        } else if isContinuous {
            let size = abs(step) / Self.scatter(last)
            stepCount = min(stepCount + 1, 1440)
            usualStep += (size - usualStep) / stepCount
            recentSquare += (size * size - recentSquare) / Self.volatilityMinutes
        } else {
            means = means.map { $0 + step }
            levels.removeAll(keepingCapacity: true)
        }
        for index in means.indices { means[index] += (mean - means[index]) / Self.lags[index] }
        if levels.count > Self.surgeMinutes { levels.removeFirst() }
        levels.append(last)
    }

    /// The change per minute on each time scale, the shortest first.
    var slopes: [Double] {
        var newer = level
        var newerLag = 0.0
        return zip(means, Self.lags).map { mean, lag in
            defer {
                newer = mean
                newerLag = lag
            }
            return (newer - mean) / (lag - newerLag)
        }
    }

    /// The standard deviation of a minute's change, in units of `scatter`. For a normal distribution it is 1.25
    /// times the mean size. The minimum is the value for players who stay for three hours; without it, any change
    /// after a constant demand would count as extreme.
    private var usualDeviation: Double { max(usualStep * 1.25, 0.1) }

    /// Returns the usual standard deviation of the demand's change within some minutes.
    func deviation(minutes: Double) -> Double {
        usualDeviation * minutes.squareRoot() * Self.scatter(level)
    }

    /// How many times larger than usual the last changes were; at least 1.
    var volatility: Double {
        max(1, recentSquare.squareRoot() / usualDeviation / Self.volatilityTolerance)
    }

    /// The part of the last minutes' rise that noise cannot explain, per minute.
    var surge: Double {
        let minutes = Double(Self.surgeMinutes)
        let rise = level - (levels.first ?? level)
        return max(0, rise - Self.surgeDeviations * deviation(minutes: minutes)) / minutes
    }
}
