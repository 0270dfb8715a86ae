import ArgumentParser

/// `hokmd recover`: continues a cluster that has lost the majority of its voters for good.
struct RecoverCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "recover",
        abstract: "Continues a cluster that has lost most of its voters for good.",
        discussion: """
            Without --lost it changes nothing and names the missing voters. First make sure that \
            they are switched off: behind a cut network they continue the same rooms, and all \
            that was played there is discarded when the network returns.
            """)

    @Option(
        parsing: .upToNextOption,
        help: ArgumentHelp(
            "Every missing voter, separated by commas or spaces.", valueName: "names"))
    var lost: [String] = []
    @OptionGroup var options: OperatorOptions

    func run() throws {
        try options.perform("/v1/recover", [("lost", NameList(lost).field)])
    }
}
