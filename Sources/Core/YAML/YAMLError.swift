/// The reason why a file is invalid, for the person who wrote it.
package struct YAMLError: Error, Hashable, CustomStringConvertible {
    package let mark: Mark
    /// One line without a full stop. Text from the file is shortened and escaped.
    package let reason: String

    package init(at mark: Mark, _ reason: String) {
        self.mark = mark
        self.reason = reason
    }

    package var description: String { "\(mark): \(reason)" }
}
