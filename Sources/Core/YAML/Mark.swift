/// A position in a YAML file, as shown in error messages.
package struct Mark: Hashable, Sendable, CustomStringConvertible {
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
