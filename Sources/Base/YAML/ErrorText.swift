/// How many characters of a file's text an error message shows.
private let shownMax = 40

/// Formats text from a file for an error message: in quotation marks and shortened.
///
/// Control characters and unusual spaces are escaped. The message therefore stays on one line,
/// cannot control the terminal, and shows characters that would be invisible.
package func quoted(_ text: some StringProtocol) -> String {
    var shown = "'"
    for (count, scalar) in text.unicodeScalars.enumerated() {
        guard count < shownMax else { return shown + "…'" }
        switch scalar.properties.generalCategory {
        case .control, .format, .lineSeparator, .paragraphSeparator: shown += escaped(scalar)
        case .spaceSeparator where scalar != " ": shown += escaped(scalar)
        default: shown.unicodeScalars.append(scalar)
        }
    }
    return shown + "'"
}

private func escaped(_ scalar: Unicode.Scalar) -> String {
    "\\u{\(String(scalar.value, radix: 16))}"
}

/// Returns the known word that a misspelt one probably means. At most a third of the letters may
/// differ.
package func nearest(to word: String, in known: [String]) -> String? {
    guard word.utf8.count <= shownMax else { return nil }
    let ranked = known.map { (word: $0, distance: editDistance(word, $0)) }
    guard let best = ranked.min(by: { $0.distance < $1.distance }),
        best.distance <= max(1, word.count / 3)
    else { return nil }
    return best.word
}

/// Returns the Levenshtein distance: the number of letters to insert, remove or replace.
private func editDistance(_ source: String, _ target: String) -> Int {
    let target = Array(target)
    var row = Array(0...target.count)
    for (index, letter) in source.enumerated() {
        var diagonal = row[0]
        row[0] = index + 1
        for column in target.indices {
            let replaced = diagonal + (letter == target[column] ? 0 : 1)
            diagonal = row[column + 1]
            row[column + 1] = min(replaced, diagonal + 1, row[column] + 1)
        }
    }
    return row[target.count]
}
