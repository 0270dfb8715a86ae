import ArgumentParser
import Policy
import Scaler

/// `hokmd policy record`: saves the load that a scaler has measured as a trace for `hokmd policy
/// backtest`.
struct PolicyRecordCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "record",
        abstract:
            "Writes what a scaler has measured as a trace: a line a minute, up to five weeks.",
        discussion: """
            It asks the scaler's admin port, or reads the state directory of one that does not run. \
            Then: hokmd policy backtest --policy FILE --trace OUT
            """)

    @Option(help: "The file to write; else it is printed.")
    var out: String?

    @Option(help: "Read this state directory instead of asking.")
    var stateDir: String?

    @OptionGroup var options: OperatorOptions

    func run() throws {
        let text =
            try stateDir.map { folder throws(Failure) in try Self.trace(in: folder) }
            ?? options.client().getText(.scalingTrace)
        guard let out else { return print(text, terminator: "") }
        try TextFile.write(text, to: out)
        // Does not count the header line.
        print("\(out): \(max(0, text.utf8.count { $0 == 0x0A } - 1)) minutes")
    }

    private static func trace(in folder: String) throws(Failure) -> String {
        let contents = HistoryStore(directory: "\(folder)/history").loadNewest(upTo: .now)
        guard !contents.minutes.isEmpty else {
            let fault = contents.faults.first?.description
            throw Failure(.failed, fault ?? "\(folder): contains no recorded minutes")
        }
        return contents.minutes.csv
    }
}
