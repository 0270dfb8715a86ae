import ArgumentParser
import Gossip
import JSON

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
        guard let key = Key.generate() else {
            throw Failure(.failed, "there is no locked memory for keys")
        }
        guard let out else {
            print(
                json
                    ? JSONValue.object([.init("key", .string(key.base64))]).description : key.base64
            )
            return
        }
        do {
            try KeyFile.create(out, Keyring(primary: key))
        } catch {
            throw Failure(.failed, error.reason)
        }
    }
}
