/// How far a history or a timeline reaches back.
package enum HistoryRange: String, CaseIterable, Sendable {
    /// The last hour, which every node stores.
    case live
    case day = "24h"
    case week = "7d"
    case fiveWeeks = "35d"

    package var hours: Int {
        switch self {
        case .live: 1
        case .day: 24
        case .week: 7 * 24
        case .fiveWeeks: 35 * 24
        }
    }
}
