/// A histogram of forecast errors. The weight of an error halves every two weeks.
struct ErrorHistogram: Equatable, Sendable {
    /// The bins have equal width on the scale of the error's square root. This gives a fine
    /// resolution around zero and still covers the largest relevant errors. (Square roots give
    /// identical results on every machine; logarithms do not.)
    private static let binCount = 512
    private static let binWidth = 0.06
    private static let half = Double(binCount / 2)
    /// The growth per error, with 1,440 errors a day.
    private static let growth = 1 + 0.693_147_180_559_945 / (14 * 1440)

    private var bins = [Float](repeating: 0, count: binCount)
    /// The highest bin that was ever used.
    private var highest = 0
    /// The weight of the next error. It grows, which has the same effect as reducing the weight of
    /// all earlier ones.
    private var weight = 1.0
    private var total = 0.0
    /// The weighted sum of the errors' absolute values.
    private var sizes = 0.0

    /// - Parameter count: how many times the error counts.
    mutating func add(_ error: Double, count: Double = 1) {
        let bin = Self.bin(error)
        bins[bin] += Float(weight * count)
        highest = max(highest, bin)
        total += weight * count
        sizes += weight * count * abs(error)
        weight *= Self.growth
        guard weight > 1e6 else { return }
        for index in bins.indices { bins[index] /= 1e6 }
        weight = weight / 1e6
        total = total / 1e6
        sizes = sizes / 1e6
    }

    var meanSize: Double { total == 0 ? 0 : sizes / total }

    /// Returns the value that this fraction of all errors does not exceed, or 0 if there are no
    /// errors.
    func quantile(_ share: Double) -> Double {
        guard total > 0 else { return 0 }
        var above = total * (1 - share)
        var index = highest
        // The search starts at the upper end, because the wanted value is close to it.
        while index > 0, above >= Double(bins[index]) {
            above -= Double(bins[index])
            index -= 1
        }
        let part = bins[index] > 0 ? 1 - above / Double(bins[index]) : 1
        return Self.value(Double(index) + part)
    }

    private static func bin(_ error: Double) -> Int {
        let root = abs(error).squareRoot()
        let place = (error < 0 ? -root : root) / binWidth + half
        return Int(min(max(place, 0), Double(binCount - 1)))
    }

    private static func value(_ place: Double) -> Double {
        let root = (place - half) * binWidth
        return root * abs(root)
    }
}
