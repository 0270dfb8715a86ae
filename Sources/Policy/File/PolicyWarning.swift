package import YAML

/// A setting that is valid but probably not intended.
package struct PolicyWarning: Hashable, Sendable, CustomStringConvertible {
    package let mark: Mark
    package let reason: String
    /// Whether the problem is so serious that the file is refused.
    let isFatal: Bool

    init(mark: Mark, reason: String, isFatal: Bool = false) {
        self.mark = mark
        self.reason = reason
        self.isFatal = isFatal
    }

    package var description: String { "\(mark): warning: \(reason)" }
}
