import ArgumentParser
import JSON

/// `hokmd cost`: shows what the servers cost, and what other policies would have cost.
struct CostCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cost",
        abstract: "Shows what the servers cost, and what other policies would have cost.")

    @Option(help: "How many days to list, up to 400.")
    var days = 7

    @OptionGroup var options: OperatorOptions

    func validate() throws {
        guard (1...400).contains(days) else {
            throw ValidationError("--days must be from 1 to 400")
        }
    }

    func run() throws {
        let client = try options.client()
        let costs = try client.get("/v1/costs?days=\(days)")
        let policies = try client.get("/v1/policies")
        guard !options.json else {
            return print(#"{"costs":\#(costs.text),"policies":\#(policies.text)}"#)
        }
        let screen = CostScreen(
            costs: costs.value, comparison: policies.value, style: .standardOutput)
        print(screen.lines.joined(separator: "\n"))
    }
}
