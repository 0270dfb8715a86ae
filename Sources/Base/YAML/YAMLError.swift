/// The reason why a file is invalid, for the person who wrote it.
package struct YAMLError: Error, Hashable, CustomStringConvertible {
    package let mark: SourcePosition
    /// One line without a full stop. Text from the file is shortened and escaped.
    package let reason: String

    package init(at mark: SourcePosition, _ reason: String) {
        self.mark = mark
        self.reason = reason
    }

    package var description: String { "\(mark): \(reason)" }
}

/// A position in a YAML file, as shown in error messages. libyaml calls it a mark.
package struct SourcePosition: Hashable, Sendable, CustomStringConvertible {
    /// The name of the file as given by the caller.
    package let file: String
    /// The line, counted from 1.
    package let line: Int
    /// The column in Unicode scalars, counted from 1 as in editors.
    package let column: Int

    package init(file: String, line: Int, column: Int) {
        self.file = file
        self.line = line
        self.column = column
    }

    /// The position as `file:line:column`, which editors and terminals turn into a link.
    package var description: String { "\(file):\(line):\(column)" }
}
