import ArgumentParser
import Gateway
import JSON

/// `hokmd check`: checks whether a node would start with this configuration on this machine,
/// without starting it.
struct CheckCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check",
        abstract: "Checks a configuration and this machine; accepts a node's flags.",
        usage: "hokmd check [--json] [--config FILE] [flags]",
        discussion: """
            Exits with 0 if a node would start, possibly with warnings, and with 1 if it would \
            not. Run it as the user that the node runs as. Under sudo and without flags, it \
            checks the package's service, as that service's user.
            """)

    @OptionGroup var arguments: SettingsArguments

    func run() async throws {
        let printsJSON = arguments.flags.contains("--json")
        var given = arguments
        given.flags.removeAll { $0 == "--json" }
        let isService = try given.assumeService()
        let settings: Settings
        do {
            settings = try given.settings()
            if settings.mode.hasScaler { _ = try settings.scalingPolicy() }
        } catch let failure as Failure where failure.code == .badConfiguration {
            if printsJSON {
                print(Self.json([CheckFinding("configuration", .error, failure.reason)]))
            }
            throw Failure(.failed, failure.reason)
        }
        let file = settings.config?.text ?? "configuration"
        var findings =
            [CheckFinding("configuration", .ok, file)]
            + EnvironmentVariables.unknown().map {
                CheckFinding("variable \($0)", .warning, "no option has this name")
            }
            + settings.unusedVariables.map {
                CheckFinding("variable \($0)", .warning, "not used: the file takes precedence")
            } + FilesCheck(settings: settings).findings
            + MachineCheck(settings: settings).findings + Self.proxyFindings(settings)
        if isService { findings += ServiceSandbox().findings(for: settings) }
        findings += DatabaseCheck(settings: settings).findings
        findings += await ProvisionerCheck(settings: settings).findings()
        let errors = findings.filter { $0.outcome == .error }
        if printsJSON {
            print(Self.json(findings))
        } else {
            print(Self.lines(findings, .standardOutput).joined(separator: "\n"))
            if errors.isEmpty { print("\(file): ok") }
        }
        guard errors.isEmpty else {
            throw Failure(
                .failed, errors.map { "\($0.subject): \($0.text)" }.joined(separator: "; "))
        }
    }

    static func lines(_ findings: [CheckFinding], _ style: TerminalStyle) -> [String] {
        var table = TextTable(["CHECK", "OUTCOME", "WHAT"])
        for finding in findings {
            table.rows.append([
                .init(finding.subject), .init(finding.outcome.rawValue, finding.outcome.style),
                .init(finding.text),
            ])
        }
        return table.lines(style)
    }

    private static func proxyFindings(_ settings: Settings) -> [CheckFinding] {
        guard settings.playersAddress != nil, let warning = settings.gatewayLimits.proxyWarning
        else { return [] }
        return [CheckFinding("proxies", .warning, warning)]
    }

    static func json(_ findings: [CheckFinding]) -> String {
        let checks = findings.map { finding -> JSONValue in
            [
                "check": .string(finding.subject), "outcome": .string(finding.outcome.rawValue),
                "text": .string(finding.text),
            ]
        }
        let isOK = !findings.contains { $0.outcome == .error }
        let report: JSONValue = ["ok": .bool(isOK), "checks": .array(checks)]
        return report.description
    }
}
