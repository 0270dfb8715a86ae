import ArgumentParser

/// `hokmd policy`: works with scaling policies.
struct PolicyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "policy",
        abstract: "Checks scaling policies, tries them out and switches them.",
        subcommands: [
            PolicyCheckCommand.self, PolicyBacktestCommand.self, PolicyRecordCommand.self,
            PolicySwitchCommand.self,
        ])
}
