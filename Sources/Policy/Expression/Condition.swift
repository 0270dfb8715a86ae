/// A comparison of two expressions, which determines when a rule applies.
package struct Condition: Hashable, Sendable {
    package enum Comparison: String, Sendable {
        case above = ">"
        case below = "<"
        case atLeast = ">="
        case atMost = "<="
    }

    package let left: Expression
    package let comparison: Comparison
    package let right: Expression
    /// The text from the policy file.
    package let text: String

    /// Whether the condition holds for large values of the left side.
    var isUpward: Bool { comparison == .above || comparison == .atLeast }

    func compare(_ left: Double, _ right: Double) -> Bool {
        switch comparison {
        case .above: left > right
        case .below: left < right
        case .atLeast: left >= right
        case .atMost: left <= right
        }
    }
}
