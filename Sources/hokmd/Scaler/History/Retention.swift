/// Decides which recorded days may be deleted. The clock alone is no evidence of a day's age, because
/// it may be wrong. So a day is deleted only when enough later days have been recorded.
enum Retention {
    /// The last day that may be deleted; nil if none may. Days are counted from 1970.
    ///
    /// - Parameter count: how many recorded days before `today` are kept. Twice as many are kept if
    ///   yesterday has no record, as after a jump of the clock.
    static func lastExpired(of days: some Sequence<Int64>, today: Int64, keeping count: Int)
        -> Int64?
    {
        let past = Set(days).filter { $0 < today }.sorted()
        return past.dropLast(past.last == today - 1 ? count : 2 * count).last
    }
}
