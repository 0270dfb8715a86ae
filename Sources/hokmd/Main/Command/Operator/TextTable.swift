/// A text table with aligned columns, two spaces apart.
struct TextTable {
    struct Cell {
        var text: String
        var style: TextStyle

        init(_ text: String, _ style: TextStyle = .plain) {
            self.text = text
            self.style = style
        }
    }

    private let columns: [String]
    private let numberColumns: Range<Int>
    var rows: [[Cell]] = []

    /// Takes the titles of the columns, in order. The columns in `numbers` are aligned to the right.
    init(_ first: [String], numbers: [String] = [], then last: [String] = []) {
        columns = first + numbers + last
        numberColumns = first.count..<(first.count + numbers.count)
    }

    /// The lines of the table, without trailing spaces.
    func lines(_ style: TerminalStyle) -> [String] {
        let titles = columns.map { Cell($0, .heading) }
        let all = [titles] + rows
        let widths = columns.indices.map { index in
            all.map { $0.indices.contains(index) ? TerminalStyle.clean($0[index].text).count : 0 }
                .max() ?? 0
        }
        return all.map { row in
            var line = ""
            var gap = 0
            for (index, cell) in row.enumerated() where index < columns.count {
                let missing = widths[index] - TerminalStyle.clean(cell.text).count
                let before = numberColumns.contains(index) ? missing : 0
                if !cell.text.isEmpty {
                    line += String(repeating: " ", count: gap + before)
                    line += style.text(cell.text, cell.style)
                    gap = 0
                } else {
                    gap += before
                }
                gap += missing - before + 2
            }
            return line
        }
    }
}
