import ArgumentParser
import NodeAdmin
import Policy

/// `hokmd policy`: works with scaling policies.
struct PolicyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "policy",
        abstract: "Checks, backtests and switches scaling policies.",
        subcommands: [
            PolicyCheckCommand.self, PolicyBacktestCommand.self, PolicyRecordCommand.self,
            PolicySwitchCommand.self,
        ])
}

/// `hokmd policy switch`: puts another policy in force, without changing the policy file.
struct PolicySwitchCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "switch", abstract: "Selects another policy in a running cluster.",
        discussion: """
            The policy file is not changed. The switch ends at --until, with --back, or with the next \
            valid edit of the file.
            """)

    @Argument(help: "A policy that `hokmd cost` lists.")
    var policy: String?

    @Option(help: "When the switch ends: a time such as 2027-03-21T18:00Z, or 2h from now.")
    var until: MomentArgument?

    @Flag(help: "Go back to the policy that the file selects.")
    var back = false

    @OptionGroup var options: OperatorOptions

    func validate() throws {
        guard back == (policy == nil) else {
            throw ValidationError("name a policy, or give --back")
        }
        guard !back || until == nil else { throw ValidationError("--until needs a policy") }
    }

    func run() throws {
        var call = SwitchPolicy()
        call.policy = policy
        call.until = until?.future
        try options.perform(call)
    }
}
