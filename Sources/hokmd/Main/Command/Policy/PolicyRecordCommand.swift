import ArgumentParser
import NodeAdmin
import Scaler

/// `hokmd policy record`: saves the load that a scaler has measured as a trace for `hokmd policy
/// backtest`.
struct PolicyRecordCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "record",
        abstract: "Exports up to five weeks of a scaler's recorded load as a trace.",
        discussion: """
            Reads from the admin port or a stopped scaler's state directory, and writes one line \
            for each minute. To use the trace, run: hokmd policy backtest --policy FILE --trace \
            OUT
            """)

    @Option(help: "The file to write; by default standard output.")
    var out: String?

    @Option(help: "Read this state directory instead of the admin port.")
    var stateDir: String?

    @OptionGroup var options: OperatorOptions

    func run() throws {
        let text =
            try stateDir.map { folder throws(Failure) in try Self.trace(in: folder) }
            ?? options.client().text(of: GetScalingTrace())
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
