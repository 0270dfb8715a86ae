import ArgumentParser
import JSON
import Policy
import Text

/// `hokmd policy check`: checks whether the scaler would accept a policy file.
struct PolicyCheckCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check",
        abstract: "Checks a policy file for errors.",
        discussion: """
            An error names the file, line and column, and gives exit code 1. Warnings mark valid \
            settings that are probably mistakes, and give exit code 0. Rules that never act \
            under the selected policy are listed as idle, and get no warnings.
            """)

    @Argument(help: "The policy file.")
    var file: String

    @Flag(help: "Print the findings as JSON.")
    var json = false

    func run() throws {
        let policy: ScalingPolicy
        do throws(Failure) {
            policy = try PolicyFile.read(file)
            try PolicyFile.checkProvisioner(of: policy)
        } catch {
            if json { printFindings(isOK: false, [.init("error", .string(error.reason))]) }
            throw Failure(.failed, error.reason)
        }
        guard !json else {
            return printFindings(
                isOK: true,
                [
                    .init("policy", .string(policy.active)),
                    .init("mode", .string(policy.mode.rawValue)),
                    .init("warnings", .array(policy.warnings.map { .string($0.description) })),
                    .init("idle_rules", .array(policy.idleRules.map { .string($0.id) })),
                ])
        }
        for warning in policy.warnings { print(warning.description) }
        let idle = policy.idleRules.map(\.id).joined(separator: ", ")
        if !idle.isEmpty { print("\(file): idle under policy \(policy.active): \(idle)") }
        let count = policy.warnings.count
        let warnings = count == 0 ? "" : ", \(Quantities.counted(count, "warning"))"
        print("\(file): ok\(warnings); policy \(policy.active), mode \(policy.mode.rawValue)")
    }

    private func printFindings(isOK: Bool, _ findings: [JSONValue.Member]) {
        let members = [.init("file", .string(file)), .init("ok", .bool(isOK))] + findings
        print(JSONValue.object(members).description)
    }
}
