/// A character and how often it stands in a row. A stretched word has the same runs as the plain
/// one, with higher counts.
struct LetterRun {
    let scalar: Unicode.Scalar
    var count = 1

    /// Returns the runs of these words, with a space before and after each word.
    static func runs(of words: [FoldedText.Word]) -> [LetterRun] {
        var runs = [LetterRun(scalar: " ")]
        for word in words {
            for scalar in word {
                if runs[runs.count - 1].scalar == scalar, scalar.properties.isAlphabetic {
                    runs[runs.count - 1].count += 1
                } else {
                    runs.append(LetterRun(scalar: scalar))
                }
            }
            runs.append(LetterRun(scalar: " "))
        }
        return runs
    }

    /// Whether this run is a listed one, or that one stretched. A doubled Latin letter makes another
    /// word ("loser", "looser"); Persian does not write doubled consonants twice.
    func matches(_ listed: LetterRun) -> Bool {
        count == listed.count || count > listed.count && (count > 2 || !scalar.isASCII)
    }
}
