import Glibc
import Monitoring
import Testing

/// Checks that the manual and the alert rules have the alarms of the code, and rewrites them with `UPDATE=1`.
@Suite struct AlarmDocumentTests {
    private let repository = Repository()

    private static let tables = [
        AlarmDefinition.ofCluster, AlarmDefinition.ofNode, AlarmDefinition.ofSite,
        AlarmDefinition.ofScaling,
    ]

    @Test func `the manual's tables are those in the code`() throws {
        var tables = Self.tables[...]
        try expect("docs/alarms.md") { line in
            if line.hasPrefix("| `") { return [] }
            guard line.hasPrefix("|---") else { return [line] }
            return [line]
                + (tables.popFirst() ?? []).map {
                    "| `\($0.kind.rawValue)` | \($0.severity) | \($0.meaning) | \($0.todoInManual) | `\($0.alert)` |"
                }
        }
        #expect(tables.isEmpty)
    }

    @Test(arguments: [
        "packaging/monitoring/alerts.yml", "packaging/helm/files/alerts.yml",
        "packaging/kubernetes/components/monitoring/alerts.yaml",
    ])
    func `the general alert names each alarm without a rule of its own`(path: String) throws {
        let names = AlarmDefinition.all.filter { $0.alert == AlarmDefinition.generalAlert }.map(
            \.kind.rawValue)
        var count = 0
        try expect(path) { line in
            guard
                let list = line.firstMatch(of: /hokmd_alarm_active\{[^}]*alarm=~"(isolated[^"]*)"/)?
                    .1
            else {
                return [line]
            }
            count += 1
            return [line.replacing(list, with: names.joined(separator: "|"))]
        }
        #expect(count == 1)
    }

    private func expect(_ path: String, toHave lines: (String) -> [String]) throws {
        let text = try #require(repository.text(path))
        let expected = text.split(separator: "\n", omittingEmptySubsequences: false)
            .flatMap { lines(String($0)) }.joined(separator: "\n")
        if getenv("UPDATE") != nil { #expect(repository.write(expected, to: path)) }
        #expect(repository.text(path) == expected, "run: make test FILTER=RepositoryTests UPDATE=1")
    }
}
