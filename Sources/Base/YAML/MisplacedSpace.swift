internal import Text

/// An unusual or invisible space character in a place where YAML allows only plain spaces: before a
/// key, after `:`, `,` or `-`, or at the end of a line.
///
/// libyaml treats such a character as a letter. `mode:<U+00A0>all` is then a single text instead of
/// a key with a value, and the resulting error message names a later line or nothing visible.
struct MisplacedSpace: Equatable {
    /// The line, counted from 1.
    let line: Int
    /// The column in Unicode scalars, counted from 1.
    let column: Int
    let character: InvisibleCharacter

    var reason: String { "\(character) stands where a plain space or nothing is expected" }

    /// Returns the last misplaced space within the first `lineMax` lines, except in comments.
    static func last(
        in text: some Sequence<Unicode.Scalar>, lineMax: Int = .max
    ) -> MisplacedSpace? {
        var line = 1
        var column = 0
        var found: MisplacedSpace?
        // Spaces after other text are misplaced only if nothing follows them in the line.
        var trailing: MisplacedSpace?
        var isAtLineStart = true
        var isAfterIndicator = true
        var isAfterSpace = true
        var isComment = false
        for scalar in text {
            column += 1
            if scalar == "\n" {
                found = trailing ?? found
                guard line < lineMax else { return found }
                line += 1
                column = 0
                trailing = nil
                isAtLineStart = true
                isAfterIndicator = true
                isAfterSpace = true
                isComment = false
            } else if isComment || scalar == " " || scalar == "\t" {
                isAfterSpace = true
            } else if let character = InvisibleCharacter(scalar) {
                let space = MisplacedSpace(line: line, column: column, character: character)
                if isAfterIndicator { found = space } else { trailing = trailing ?? space }
                isAfterSpace = true
            } else if scalar == "#", isAfterSpace {
                isComment = true
            } else {
                isAfterIndicator =
                    [":", ",", "[", "{"].contains(scalar)
                    || isAtLineStart && ["-", "?"].contains(scalar)
                isAtLineStart = false
                isAfterSpace = false
                trailing = nil
            }
        }
        return trailing ?? found
    }
}
