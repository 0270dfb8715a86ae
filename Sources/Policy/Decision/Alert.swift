/// A condition that an operator should know about.
package enum Alert: String, CaseIterable, Sendable {
    case overBudget = "the day's budget is spent"
    case budgetBelowMinimum = "the least instances cost more than the budget"
    case flapping = "too many changes of direction"
    case collapsed = "players collapsed"
    case atMaximum = "more is wanted than the maximum"
    case launchesFail = "three launches failed in a row"
    case metricsMissing = "figures are missing"
}
