import Testing

@testable import hokmd

/// Checks that the table of options, the properties of `Settings` and their readers agree.
@Suite struct OptionTests {
    private let sources = Repository().sources(below: "Sources/hokmd")
    private let table = Settings.table + Settings.testTable

    /// The key paths in the rows, such as `["rooms", "capacity"]`.
    private var paths: [[Substring]] {
        sources.filter { $0.holds("Setting(\n") && $0.path.contains("/Settings/") }.flatMap {
            $0.text.matches(of: /Setting\(\s*"[^"]+",\s*(?:\w+:\s*)?\\\.([\w.]+)/)
                .map { $0.1.split(separator: ".") }
        }
    }

    @Test func `no two options set the same property`() {
        for setting in table {
            #expect(table.filter { $0.sets(setting.path) }.map(\.name) == [setting.name])
        }
    }

    @Test func `each property of the settings has a row`() {
        let derived: Set = [
            "unusedVariables", "isAdminLocked", "auditsAtScaler", "contents", "places",
        ]
        let properties = Set(Mirror(reflecting: Settings()).children.compactMap(\.label))
        #expect(properties.subtracting(paths.map { String($0[0]) }) == derived)
    }

    @Test func `the program reads each option`() {
        #expect(paths.count == table.count)
        for path in paths {
            // In `rooms.weight.number`, the last part only converts the value.
            let property = String(path[min(1, path.count - 1)])
            #expect(Self.isRead(property, in: sources), "no code reads the option \(property)")
        }
    }

    @Test func `a declaration, a row and a comment do not count as reading`() {
        let unread = "var limit = 1\nSetting(\"limit\", \\.rooms.limit)\n// limit\n"
        #expect(!Self.isRead("limit", in: [SourceFile(path: "a", text: unread)]))
        #expect(Self.isRead("limit", in: [SourceFile(path: "a", text: unread + "f(rooms.limit)")]))
    }

    /// The search is by name, so it misses an unread option that is named like something else.
    private static func isRead(_ property: String, in files: [SourceFile]) -> Bool {
        files.lazy.filter { $0.holds(property) }.flatMap(\.code).contains { line in
            guard Tidy.contains(line, word: property) else { return false }
            // The content of a file is read by the key path of its option.
            let rest = line.replacing("content(of: \\.", with: "")
                .replacing(/\\\.[\w.]+|var \w+/, with: "")
            return Tidy.contains(rest, word: property)
        }
    }
}
