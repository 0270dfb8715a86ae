import Admin
import ArgumentParser

/// `hokmd downgrade`: prepares a running cluster for the return to the previous minor release.
struct DowngradeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "downgrade",
        abstract: "Prepares the return to the previous minor release.",
        discussion: "Release 0.4.0 reads all files of this release, so there is nothing to do.")

    @Option(help: ArgumentHelp("Has no effect: the command returns at once.", valueName: "seconds"))
    var wait = 600

    @OptionGroup var options: OperatorOptions

    func validate() throws { try requireOption("--wait", wait, in: 0...86_400) }

    func run() throws { try options.perform(.downgrade) }
}
