/// The words that an operator does not accept in names and chat.
///
/// The entries form a trie, so the time for a text does not grow with the length of the list.
public struct WordFilter: Sendable {
    public enum Scope: String, CaseIterable, Sendable {
        case names, chat
    }

    struct Entry {
        /// A space at either end requires the boundary of a word there.
        var runs: [LetterRun]
        var isException: Bool
        var scopes: [Scope]

        func matches(_ text: ArraySlice<LetterRun>) -> Bool {
            zip(runs.indices, text).allSatisfy { index, run in
                // Next to a `*`, further letters belong to the rest of the word.
                index == 0 || index == runs.count - 1
                    ? run.count >= runs[index].count : run.matches(runs[index])
            }
        }
    }

    private struct Edge: Hashable {
        let node: Int
        let scalar: Unicode.Scalar
    }

    /// The root is node 0.
    private var children: [Edge: Int] = [:]
    private var entries: [Int: [Entry]] = [:]
    /// The number of entries, including exceptions.
    public private(set) var count = 0

    /// A filter that accepts everything.
    public init() {}

    /// The most Persian words that are read as one.
    private static let joinedWordsMax = 5

    /// An entry of several words also matches without its spaces.
    mutating func add(_ entry: Entry) {
        var joined = entry
        joined.runs = LetterRun.joining(entry.runs[...])
        insert(entry)
        if joined.runs.count != entry.runs.count { insert(joined) }
        count += 1
    }

    private mutating func insert(_ entry: Entry) {
        var node = 0
        for run in entry.runs {
            let edge = Edge(node: node, scalar: run.scalar)
            node = children[edge] ?? children.count + 1
            children[edge] = node
        }
        entries[node, default: []].append(entry)
    }

    public func refuses(_ text: String, in scope: Scope) -> Bool {
        guard count > 0 else { return false }
        var readings = FoldedText(text).readings
        // A symbol such as ™ may also be a decoration beside a word.
        if text.unicodeScalars.contains(where: LetterFolding.isSpelledSymbol) {
            readings.formUnion(FoldedText(text, spellsSymbols: false).readings)
        }
        return readings.contains { refuses(LetterRun.runs(of: $0), scope) }
    }

    /// Whether an entry matches at a place that no exception covers.
    private func refuses(_ runs: [LetterRun], _ scope: Scope) -> Bool {
        var exceptedThrough = -1
        for start in runs.indices {
            var refusedThrough = -1
            func note(_ entry: Entry, through end: Int) {
                guard entry.scopes.contains(scope) else { return }
                if entry.isException {
                    exceptedThrough = max(exceptedThrough, end)
                } else {
                    refusedThrough = max(refusedThrough, end)
                }
            }
            forEachMatch(atStartOf: runs[start...], note)
            forEachJoinedMatch(atStartOf: runs[start...], note)
            if refusedThrough > exceptedThrough { return true }
        }
        return false
    }

    /// - Parameter found: gets each entry with the index of its last run.
    private func forEachMatch(atStartOf runs: ArraySlice<LetterRun>, _ found: (Entry, Int) -> Void)
    {
        var node = 0
        for end in runs.indices {
            guard let child = children[Edge(node: node, scalar: runs[end].scalar)] else { return }
            node = child
            for entry in entries[node] ?? [] where entry.matches(runs[...end]) { found(entry, end) }
        }
    }

    /// Persian joins the parts of a word by a space, a half-space or nothing. So whole words in a row count as one, but
    /// only for an entry that spells all of them: two ordinary words often contain a third.
    private func forEachJoinedMatch(
        atStartOf runs: ArraySlice<LetterRun>, _ found: (Entry, Int) -> Void
    ) {
        guard runs.first?.isSpace == true else { return }
        let ends = runs.dropFirst().prefix { $0.isSpace || $0.isPersian }.indices.filter {
            runs[$0].isSpace
        }
        for end in ends.prefix(Self.joinedWordsMax).dropFirst() {
            let word = LetterRun.joining(runs[...end])
            // An entry with a `*` lacks the space at that end.
            for spelling in [word[...], word.dropFirst()] {
                forEachMatch(atStartOf: spelling) { entry, last in
                    if last >= word.count - 2 { found(entry, end) }
                }
            }
        }
    }
}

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

    var isSpace: Bool { scalar == " " }
    var isPersian: Bool { (0x600...0x6FF).contains(scalar.value) }

    /// Returns the runs without the spaces between their words.
    static func joining(_ runs: ArraySlice<LetterRun>) -> [LetterRun] {
        var joined: [LetterRun] = []
        for (index, run) in zip(runs.indices, runs) {
            if run.isSpace, index != runs.startIndex, index != runs.endIndex - 1 { continue }
            if joined.last?.scalar == run.scalar, run.scalar.properties.isAlphabetic {
                joined[joined.count - 1].count += run.count
            } else {
                joined.append(run)
            }
        }
        return joined
    }

    /// Whether this run is a listed one, or that one stretched. A doubled Latin letter makes another
    /// word ("loser", "looser"); Persian does not write doubled consonants twice.
    func matches(_ listed: LetterRun) -> Bool {
        count == listed.count || count > listed.count && (count > 2 || !scalar.isASCII)
    }
}
