/// Splits a text table into rows and cells, as in RFC 4180 but with any separator.
struct TableRows {
    struct Row {
        /// The line in the file, counted from 1.
        var line = 1
        var cells: [String] = []

        var isEmpty: Bool { cells.allSatisfy(\.isEmpty) }
        /// Whether the row can be a sample. Rows with titles, column names or units have no digits.
        var hasDigits: Bool {
            cells.contains { $0.utf8.contains { (0x30...0x39).contains($0) } }
        }
        /// Whether a cell has a label such as `Grand Total`, or the row is a comment.
        var isSummary: Bool {
            self[0].hasPrefix("#")
                || cells.contains { cell in
                    cell.lowercased().split { !$0.isLetter }.contains(where: Self.labels.contains)
                }
        }

        private static let labels = Set(
            ("total totals subtotal sum average avg mean median min minimum max maximum peak count "
                + "summe gesamt gesamtergebnis ergebnis mittelwert somme moyenne suma promedio "
                + "جمع مجموع میانگین").split(separator: " "))

        subscript(column: Int) -> String { cells.indices.contains(column) ? cells[column] : "" }
    }

    private let text: [UInt8]
    let separator: UInt8
    /// The columns to read; `nil` means all. The cells of other columns are returned empty.
    var columns: [Int]?
    private var position: Int
    private(set) var line: Int

    private static let quote = UInt8(ascii: "\"")
    private static let lineFeed = UInt8(ascii: "\n")
    /// How many bytes of the text are used to detect the separator.
    private static let sampleBytes = 16 << 10
    /// As many as a spreadsheet has. Further cells are skipped, which limits the memory of a row.
    private static let columnsMax = 16_384
    /// More than any time, number or name has. The rest of a cell is skipped: after a quotation
    /// mark that is never closed, that is the whole file.
    private static let cellBytesMax = 4 << 10

    /// - Parameter text: the result of `TextDecoder`.
    init(_ text: [UInt8]) {
        self.text = text
        let first = text.prefix { $0 != Self.lineFeed }
        // Excel and Grafana may name the separator in the first line.
        if first.count == 5, first.starts(with: "sep=".utf8) {
            separator = first[4]
            position = min(6, text.count)
            line = 2
        } else {
            separator = Self.separator(of: text)
            position = 0
            line = 1
        }
    }

    mutating func next() -> Row? {
        guard position < text.count else { return nil }
        var row = Row(line: line, cells: [])
        while true {
            let isWanted = columns?.contains(row.cells.count) ?? true
            let bytes = cell()
            if row.cells.count < Self.columnsMax {
                row.cells.append(isWanted ? Self.trimmed(bytes.prefix(Self.cellBytesMax)) : "")
            }
            guard position < text.count else { return row }
            position += 1
            if text[position - 1] == Self.lineFeed {
                line += 1
                return row
            }
        }
    }

    /// Reads a cell and stops before a separator, a line end or the end of the text.
    private mutating func cell() -> ArraySlice<UInt8> {
        let start = position
        while position < text.count, text[position] == 0x20 { position += 1 }
        guard position < text.count, text[position] == Self.quote else {
            position =
                text[start...].firstIndex { $0 == separator || $0 == Self.lineFeed } ?? text.count
            return text[start..<position]
        }
        var bytes: [UInt8] = []
        position += 1
        while position < text.count {
            let byte = text[position]
            position += 1
            if byte == Self.quote {
                guard position < text.count, text[position] == Self.quote else { break }
                position += 1
            }
            if byte == Self.lineFeed { line += 1 }
            if bytes.count < Self.cellBytesMax { bytes.append(byte) }
        }
        let rest = position
        position = text[rest...].firstIndex { $0 == separator || $0 == Self.lineFeed } ?? text.count
        return (bytes + text[rest..<position])[...]
    }

    /// Removes spaces at both ends and replaces non-breaking ones by plain spaces. Persian and
    /// full-width digits become ASCII.
    private static func trimmed(_ bytes: ArraySlice<UInt8>) -> String {
        var text = bytes.drop { $0 == 0x20 }
        while text.last == 0x20 { text.removeLast() }
        let string = String(decoding: text, as: UTF8.self)
        guard text.contains(where: { !(0x20...0x7E).contains($0) }) else { return string }
        return String(string.map(plain)).split { $0.isWhitespace }.joined(separator: " ")
    }

    private static func plain(_ character: Character) -> Character {
        // The Arabic separators of decimals and thousands.
        if character == "\u{66B}" { return "." }
        if character == "\u{66C}" { return "'" }
        guard character.unicodeScalars.first?.properties.numericType == .decimal,
            let digit = character.wholeNumberValue
        else { return character }
        return Character(String(digit))
    }

    /// Returns the separator that appears in most of the first lines. A decimal comma appears in at
    /// most as many lines as the semicolon or tab that separates the columns.
    private static func separator(of text: [UInt8]) -> UInt8 {
        let lines = text.prefix(sampleBytes).split(separator: lineFeed)
        var best = (separator: UInt8(ascii: ","), count: 0)
        for candidate in "\t;,|".utf8 {
            let count = lines.count { line in
                var isQuoted = false
                return line.contains { byte in
                    if byte == quote { isQuoted.toggle() }
                    return byte == candidate && !isQuoted
                }
            }
            if count > best.count { best = (candidate, count) }
        }
        return best.separator
    }
}
