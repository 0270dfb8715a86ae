import ArgumentParser
import JSON
import Keys

/// `hokmd keygen`: creates a key for the nodes of a cluster.
struct KeygenCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "keygen", abstract: "Generates a cluster key for --key-file.")

    @Option(
        help: ArgumentHelp(
            "Write a new key file that only you may read, and print nothing.", valueName: "FILE"))
    var out: String?

    @Flag(help: "Print the key as JSON.")
    var json = false

    func run() throws {
        let key = try KeyFile.newKey()
        guard let out else {
            let report: JSONValue = ["key": .string(key.base64)]
            return print(json ? report.description : key.base64)
        }
        try failing(as: .failed) { try KeyFile.create(out, Keyring(primary: key)) }
    }
}
