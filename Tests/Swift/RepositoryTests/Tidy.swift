/// Checks of single source files. Each rule is a pure function, so that a test can prove that it
/// works.
enum Tidy {
    /// The lines between the braces of a function, an initializer or a computed property.
    static let functionLinesMax = 70
    /// Only Swift's functions are measured, so files in other languages have a limit of their own.
    static let scriptLinesMax = 400

    /// A call or word that some files must not contain.
    struct Rule: Sendable {
        let word: String
        let reason: String
        /// Whether the rule holds for the file at this path.
        let holds: @Sendable (String) -> Bool

        init(_ word: String, _ reason: String, where holds: @escaping @Sendable (String) -> Bool) {
            self.word = word
            self.reason = reason
            self.holds = holds
        }
    }

    static let rules = [
        Rule("print(", "print is for commands; log, or return it") {
            $0.hasPrefix("Sources/") && !$0.hasPrefix("Sources/hokmd/Main/Command/")
        },
        Rule("CommandLine", "it is empty after a preloaded setenv; use ProcessArguments") {
            $0.hasPrefix("Sources/")
        },
        Rule("Date()", "time comes in as an argument") { _ in true },
        Rule("Task.sleep", "deadlines are values; nothing sleeps") { _ in true },
        Rule("usleep(", "deadlines are values; nothing sleeps") { _ in true },
        Rule("try!", "throw on, or say in a guard why it cannot be", where: isProduct),
        Rule("as!", "cast with as? and say what else it may be", where: isProduct),
        Rule(
            "fatalError(", "use a precondition with a message, or a typed error", where: isProduct),
        Rule("PacketSum", "packets are sealed with the cipher, but in simulations") {
            !$0.hasPrefix("Sources/Gossip/") && !$0.hasPrefix("Tools/simulate/Simulation/")
                || $0.hasPrefix("Sources/Gossip/Cluster/Runtime/")
        },
        Rule("Milliseconds", "only Game's API has it; use Instant, Duration or a stored time") {
            $0.hasPrefix("Sources/") && !$0.hasPrefix("Sources/Game/")
                && !$0.hasSuffix("/TableTime.swift")
        },
        Rule("import Foundation", "it triples the binary; FoundationEssentials where needed") { _ in
            true
        },
    ]

    private static func isProduct(_ path: String) -> Bool {
        path.hasPrefix("Sources/") || path.hasPrefix("Tools/")
    }

    static func findings(in file: SourceFile) -> [Finding] {
        calls(in: file) + notes(in: file) + unwraps(in: file) + unsafety(in: file)
            + longFunctions(in: file) + joinedStatements(in: file) + lockedFunctions(in: file)
    }

    static func calls(in file: SourceFile) -> [Finding] {
        rules.filter { $0.holds(file.path) && file.holds($0.word) }.flatMap { rule in
            file.code.enumerated().compactMap { index, line in
                guard contains(line, word: rule.word) else { return nil }
                return Finding(
                    path: file.path, line: index + 1, reason: "\(rule.word): \(rule.reason)")
            }
        }
    }

    /// Notes such as reminders are comments, so this searches the text with its comments.
    static func notes(in file: SourceFile) -> [Finding] {
        let words = ["TODO", "FIXME", "XXX", "HACK"].filter(file.holds)
        guard !words.isEmpty else { return [] }
        return file.lines.enumerated().compactMap { index, line in
            guard let word = words.first(where: { contains(line, word: $0) }),
                !file.path.hasPrefix("Tests/Swift/RepositoryTests/")
            else { return nil }
            return Finding(
                path: file.path, line: index + 1, reason: "\(word): do it, or file an issue")
        }
    }

    /// `value!`, `call()!`, `list[0]!`, but not `a != b` and not a type such as `Int!`.
    static func unwraps(in file: SourceFile) -> [Finding] {
        guard isProduct(file.path) else { return [] }
        return file.code.enumerated().compactMap { index, line in
            guard line.utf8.contains(UInt8(ascii: "!")) else { return nil }
            let bytes = Array(line.utf8)
            let found = bytes.indices.contains { place in
                bytes[place] == UInt8(ascii: "!") && place > 0
                    && (isWord(bytes[place - 1]) || ")]".utf8.contains(bytes[place - 1]))
                    && (place + 1 == bytes.count || bytes[place + 1] != UInt8(ascii: "="))
                    && !endsInKeyword(bytes[..<place])
            }
            guard found else { return nil }
            return Finding(
                path: file.path, line: index + 1, reason: "force unwrap: say in a guard what else")
        }
    }

    /// Declarations that disable a check of the compiler need a reason, in the same line or right
    /// above it.
    static func unsafety(in file: SourceFile) -> [Finding] {
        let words = ["@unchecked Sendable", "nonisolated(unsafe)"].filter(file.holds)
        guard !words.isEmpty else { return [] }
        return file.code.enumerated().compactMap { index, line in
            guard let word = words.first(where: { line.contains($0) }) else { return nil }
            let above = index > 0 ? file.lines[index - 1] : ""
            guard !file.lines[index].contains("//"), !isComment(above) else { return nil }
            return Finding(
                path: file.path, line: index + 1, reason: "\(word) without a reason beside")
        }
    }

    /// The formatter puts the closing brace of a declaration below its first word.
    static func longFunctions(in file: SourceFile) -> [Finding] {
        let indents = file.code.map { $0.utf8.prefix { $0 == UInt8(ascii: " ") }.count }
        var findings: [Finding] = []
        var open: [(line: Int, body: Int, indent: Int)] = []
        for (index, line) in file.code.enumerated() {
            guard let first = line.utf8.dropFirst(indents[index]).first else { continue }
            if first == UInt8(ascii: "}"), let block = open.last, block.indent == indents[index] {
                open.removeLast()
                let count = index - block.body - 1
                // A property that is one `switch self` is a table, whose gaps the compiler finds.
                let isTable =
                    contains(file.code[block.line], word: "var")
                    && file.code[block.body + 1].hasSuffix(" switch self {")
                if count > functionLinesMax, isFunction(file.code[block.line]), !isTable {
                    let reason = "a function of \(count) lines, above \(functionLinesMax)"
                    findings.append(Finding(path: file.path, line: block.line + 1, reason: reason))
                }
            }
            guard line.utf8.last == UInt8(ascii: "{") else { continue }
            // A signature may take several lines. All but its last are indented further than its first.
            var declaration = index
            if "){-".utf8.contains(first) {
                let outer = first == UInt8(ascii: "-") ? indents[index] - 4 : indents[index]
                declaration =
                    (0..<index).last {
                        indents[$0] == outer && file.code[$0].dropFirst(outer).first != ")"
                    } ?? index
            }
            open.append((declaration, index, indents[declaration]))
        }
        return findings
    }

    private static func isFunction(_ line: Substring) -> Bool {
        ["func", "init", "subscript", "var"].contains { contains(line, word: $0) }
    }

    /// `(a, b) = (c, d)` and `return a = b`.
    static func joinedStatements(in file: SourceFile) -> [Finding] {
        guard isProduct(file.path) else { return [] }
        return file.code.enumerated().compactMap { index, line in
            guard line.utf8.contains(UInt8(ascii: "=")) else { return nil }
            let words = line.split(separator: " ")
            let returnsAssignment = words.indices.dropLast(2).contains {
                words[$0] == "return" && ["=", "+=", "-="].contains(words[$0 + 2])
            }
            let assignsTuple = words.indices.dropFirst(2).dropLast().contains {
                words[$0] == "=" && words[$0 - 1].last == ")" && words[$0 - 2].last == ","
                    && !words[..<$0].contains { $0.last == ":" } && words[$0 + 1].first == "("
                    && words[$0...].contains { $0.last == "," }
            }
            guard returnsAssignment || assignsTuple else { return nil }
            return Finding(path: file.path, line: index + 1, reason: "write one statement a line")
        }
    }

    /// Each `withLock` wraps a function in another thunk, so calls grow slower and memory grows.
    static func lockedFunctions(in file: SourceFile) -> [Finding] {
        guard file.holds("Mutex<") else { return [] }
        let aliases = file.code.filter { $0.contains("->") }.compactMap { line in
            line.split(separator: " ").drop { $0 != "typealias" }.dropFirst().first
        }
        let words = aliases.map { "Mutex<\($0)" } + ["Mutex<(@", "Mutex<@"]
        return file.code.enumerated().compactMap { index, line in
            guard words.contains(where: { contains(line, word: $0) }) else { return nil }
            return Finding(path: file.path, line: index + 1, reason: "put the function in a struct")
        }
    }

    private static func isComment(_ line: Substring) -> Bool {
        line.drop { $0 == " " }.hasPrefix("//")
    }

    /// Whether a word stands in a line, not as part of a longer one.
    static func contains(_ line: Substring, word: String) -> Bool {
        let bytes = Array(line.utf8)
        let word = Array(word.utf8)
        guard bytes.count >= word.count else { return false }
        return (0...bytes.count - word.count).contains { (start: Int) in
            let end: Int = start + word.count
            guard bytes[start] == word[0], bytes[start..<end].elementsEqual(word) else {
                return false
            }
            let startsInside = start > 0 && isWord(bytes[start - 1]) && isWord(bytes[start])
            let endsInside = end < bytes.count && isWord(bytes[end]) && isWord(bytes[end - 1])
            return !startsInside && !endsInside
        }
    }

    static func isWord(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "_"):
            true
        default: byte >= 0x80
        }
    }

    /// `try!` and `as!` are other rules' findings.
    private static func endsInKeyword(_ bytes: ArraySlice<UInt8>) -> Bool {
        ["try", "as"].contains(String(decoding: bytes.suffix(while: isWord), as: UTF8.self))
    }
}

extension ArraySlice {
    /// The longest end whose elements all satisfy the predicate.
    fileprivate func suffix(while predicate: (Element) -> Bool) -> ArraySlice {
        var start = endIndex
        while start > startIndex, predicate(self[start - 1]) { start -= 1 }
        return self[start...]
    }
}
