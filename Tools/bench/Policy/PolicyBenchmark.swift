import ArgumentParser
import Glibc
import Policy
import YAML

/// Measures the speed of the policy engine, and how well each policy scales on recorded traces.
struct PolicyBenchmark: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "policy", abstract: "Measures the policy engine and compares policies.",
        discussion: ScalingTable.origin)

    @Argument(help: "The policy file.")
    var path: String = "packaging/examples/policies.yaml"

    @Argument(help: "The folder with the traces to run every policy on.")
    var traces: String?

    @Argument(help: "A document that gets the table of results between its two marks.")
    var document: String?

    func run() throws {
        guard let bytes = readFile(path) else { throw ValidationError("cannot read \(path)") }
        var policy = try ScalingPolicy(bytes.span, file: path) {
            readFile("/usr/share/zoneinfo/\($0)")
        }
        // The traces are scaled to a peak that needs 14 servers of this size.
        policy.capacity.playersPerInstance = policy.capacity.playersPerInstance ?? 150
        Timings(policy: policy).report()
        guard let traces else {
            throw ValidationError(
                "no policies were compared: name a folder of traces. \(ScalingTable.origin)")
        }
        let table = try ScalingTable(policy: policy, folder: traces).text()
        print(table)
        if let document { try write(table, into: document) }
    }

    private func write(_ table: String, into path: String) throws {
        guard let bytes = readFile(path) else { throw ValidationError("cannot read \(path)") }
        let text = String(decoding: bytes, as: UTF8.self)
        guard let replaced = ScalingTable.replace(in: text, with: table) else {
            throw ValidationError("\(path) has no marks for the table")
        }
        guard let file = fopen(path, "w") else { throw ValidationError("cannot write \(path)") }
        fputs(replaced, file)
        fclose(file)
    }
}

func readFile(_ path: String) -> [UInt8]? {
    guard let file = fopen(path, "r") else { return nil }
    defer { fclose(file) }
    var bytes: [UInt8] = []
    var part = [UInt8](repeating: 0, count: 1 << 16)
    while true {
        let count = fread(&part, 1, part.count, file)
        guard count > 0 else { return bytes }
        bytes += part[..<count]
    }
}
