import Glibc
import Monitoring
import Testing

/// Checks that the manual and the alert rules have the alarms of the code, and rewrites the rules with `UPDATE=1`.
@Suite struct AlarmDocumentTests {
    private let repository = Repository()

    /// The rule for all alarms that have none of their own.
    private static let generalAlert = "HokmdAlarm"

    /// The cells of the manual's tables: name, severity, meaning, advice and alert.
    private func rows() throws -> [[String]] {
        try #require(repository.text("docs/alarms.md")).split(separator: "\n")
            .filter { $0.hasPrefix("| `") }
            .map { $0.replacing("`", with: "").dropFirst(2).dropLast(2) }
            .map { $0.split(separator: " | ").map(String.init) }
    }

    @Test func `the manual explains each alarm of the code, with its severity`() throws {
        let rows = try rows()
        #expect(rows.allSatisfy { $0.count == 5 })
        #expect(
            rows.map { Array($0.prefix(2)) }
                == AlarmDefinition.all.map { [$0.kind.rawValue, "\($0.severity)"] })
    }

    @Test func `every alarm has an alert of its severity`() throws {
        let rules = try #require(repository.text("packaging/monitoring/alerts.yml"))
            .split(separator: "\n")
        for (alarm, row) in zip(AlarmDefinition.all, try rows()) {
            let alert = try #require(row.last)
            let start = try #require(
                rules.firstIndex { $0.hasSuffix("- alert: \(alert)") }, "\(alarm.kind)")
            let rule = rules[(start + 1)...].prefix { !$0.contains("- alert: ") }
            let isGeneral = alert == Self.generalAlert
            // The general rule takes the severity from the metric.
            #expect(
                isGeneral || rule.contains { $0.hasSuffix("{severity: \(alarm.severity)}") },
                "\(alarm.kind)")
            guard isGeneral || alert.hasPrefix("HokmdScaler") else { continue }
            let name = isGeneral ? alarm.kind.rawValue : alarm.kind.nameInScaler
            let isNamed = rule.contains { line in
                line.split { "\"|".contains($0) }.contains { $0 == name }
            }
            #expect(isNamed, "\(alert) does not name \(name)")
        }
    }

    @Test(arguments: [
        "packaging/monitoring/alerts.yml", "packaging/helm/files/alerts.yml",
        "packaging/kubernetes/components/monitoring/alerts.yaml",
    ])
    func `the general alert names each alarm without a rule of its own`(path: String) throws {
        let names = try rows().filter { $0.last == Self.generalAlert }.compactMap(\.first)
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
