import JSON
import Link
import Sockets
import Testing

@testable import hokmd

@Suite struct CheckTests {
    @Test(
        arguments: [
            (0, CheckFinding.Outcome.error, "c.pem: not valid before 1970-01-01T00:16:40"),
            (1_000, .ok, "c.pem: valid until 1970-01-02"),
            (81_000, .warning, "c.pem: valid until 1970-01-02"),
            (100_000, .error, "c.pem: expired 1970-01-02T03:46:40"),
        ] as [(Int64, CheckFinding.Outcome, String)])
    func `a certificate is good between its dates`(
        now: Int64, outcome: CheckFinding.Outcome, text: String
    ) {
        let validity = CertificateValidity(from: 1_000, until: 100_000)
        let finding = FilesCheck.finding("certificate", "c.pem", validity, now: now)
        #expect(finding.outcome == outcome && finding.text.hasPrefix(text), "\(finding)")
    }

    @Test func `a certificate with weeks to go is no warning`() {
        let day: Int64 = 86_400
        let validity = CertificateValidity(from: 0, until: 30 * day)
        let finding = FilesCheck.finding("certificate", "c.pem", validity, now: 10 * day)
        #expect(finding.outcome == .ok && finding.text.hasSuffix("20 days"), "\(finding)")
    }

    /// A crowd had them all, and a voter could not open the file of its promises.
    @Test func `players never have all the descriptors that a node may open`() {
        let wanted = DescriptorLimit.expected(connections: 20_000)
        #expect(DescriptorLimit.connections(20_000, allowed: wanted) == 20_000)
        #expect(DescriptorLimit.connections(20_000, allowed: 20_000) == 17_952)
        #expect(DescriptorLimit.connections(20_000, allowed: 1_024) == 512)
        #expect(DescriptorLimit.connections(10, allowed: 1_024) == 10)
    }

    @Test func `check tells how many players a limit of descriptors admits, as the start does`() {
        let few = MachineCheck.descriptors(connectionsMax: 20_000, allowed: 1_024)
        #expect(few.outcome == .warning && few.text.contains("only 512 players"), "\(few)")
        #expect(MachineCheck.descriptors(connectionsMax: 100, allowed: 1_024).outcome == .ok)
    }

    @Test func `a queue that is shorter than the player port asks for is a warning`() {
        let short = MachineCheck.acceptQueue(allowed: 128)
        #expect(short.outcome == .warning && short.text.contains("net.core.somaxconn=4096"))
        #expect(MachineCheck.acceptQueue(allowed: 4_096).outcome == .ok)
    }

    @Test func `the JSON and the table have the same findings`() throws {
        let findings = [
            CheckFinding("clock", .ok, "synchronised"),
            CheckFinding("key file", .error, "k: others may read it"),
        ]
        let value = try JSONValue.parse(Array(CheckCommand.json(findings).utf8))
        #expect(value["ok"] == false)
        #expect(value["checks"]?[1]?["check"] == "key file")
        #expect(value["checks"]?[1]?["outcome"] == "error")
        let lines = CheckCommand.lines(findings, TerminalStyle(hasColour: false))
        #expect(lines.count == 3 && lines[2] == "key file  error    k: others may read it")
    }
}
