/// Delays a total, so that its increase in a second is the mean of the last ten seconds.
///
/// Failures come in bursts. A rule such as `rate(errors) > 5% for 2m` must hold in every second, which
/// the plain increase does not even in a lasting outage.
struct TrailingTotal {
    private var totals = [Double](repeating: 0, count: 10)

    /// Called once a second. The result never decreases, and reaches a total that stays the same.
    mutating func add(_ total: Double) -> Double {
        totals = totals.dropFirst() + [total]
        return totals.reduce(0, +) / Double(totals.count)
    }
}
