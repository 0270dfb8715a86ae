import Platform
import TestSupport
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests that a command's memory does not depend on the shape of a file. The files are far
    /// below the commands' limits, since a debug build is slow, and the memory is limited to match.
    @Suite(.serialized) struct LargeFiles {
        private static let fileBytes = 1_500_000
        private static let memoryKiB = 48 << 10
        private static let backtest = "policy backtest --policy config/policy.yaml --trace"

        @Test(arguments: [
            ["verify", "[", "0,", "0]", "no hand"],
            ["verify", "", "{}\n", "", "no hand"],
            ["verify", "", "\n", "", "no hand"],
            ["verify", #"{"type":"events","events":["#, "[0],", "0]}", "no hand"],
            ["verify", #"{"matches":["#, "{},", "0]}", "no hand"],
            ["verify", #"{"a":["#, "{},", "0]}", "line 1, column 1: the value is too large"],
            [backtest, "[", "{},", "0]", "more than one series"],
            [backtest, #"[{"values":[["#, "{},", "0]]}]", "too large"],
            [backtest, "a =>", "\n", "", "fewer than two samples"],
            [backtest, "a =>\n", "1 ", "", "too long"],
            [backtest, "", ",", "", "fewer than two samples"],
            ["audit verify", "[", "{},", "0]", "1 fault"],
            ["audit verify", "", "\n", "", "faults"],
            ["audit list", "[", "{},", "0]", "not an audit log"],
        ])
        func `a file of tiny values is refused with its cause`(row: [String]) async throws {
            let (command, start, part, end, cause) = (row[0], row[1], row[2], row[3], row[4])
            let folder = try TemporaryFolder()
            defer { withExtendedLifetime(folder) {} }
            let file = "\(folder.path)/large"
            let text = start + String(repeating: part, count: Self.fileBytes / part.count) + end
            try PrivateFile.create(file, Array(text.utf8))
            try PrivateFile.create("\(file).key", Array(repeating: UInt8(ascii: "a"), count: 64))
            let script = #"ulimit -d \#(Self.memoryKiB) && exec "$0" "$@" >/dev/null"#
            let words = command.split(separator: " ").map {
                $0.hasPrefix("config/") ? "\(Checkout.root)/\($0)" : String($0)
            }
            let process = try await ServerProcess.spawn(
                ["-c", script, ServerProcess.binary] + words + [file], program: "/bin/sh")
            #expect(try await process.ended(within: .minutes(3)) == .exit(1))
            let errors = try await process.remainingErrors().joined()
            #expect(errors.contains(cause))
        }
    }
}
