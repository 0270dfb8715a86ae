import Testing

@testable import hokmd

@Suite struct MachineNameTests {
    @Test func `containers on one kernel are one machine, whatever their host names`() {
        let names = [("a", 7), ("b", 7), ("a", 8)].map {
            MachineName(host: $0, containerBootID: $1)
        }
        #expect(names[0] == names[1] && names[0] != names[2])
        #expect(MachineName(host: "n1.example", containerBootID: nil).announced == "n1.example")
    }

    @Test(arguments: [String(repeating: "x", count: 60), "رایانه "])
    func `long and unusual host names stay different, and can be inherited`(start: String) throws {
        let names = ["1", "2"].map { MachineName(host: start + $0, containerBootID: nil).announced }
        #expect(names[0] != names[1] && names[0].utf8.count <= 32)
        #expect(try MachineName(text: names[0]).announced == names[0])
    }

    @Test func `only a server on the scaler's machine inherits its name`() throws {
        let scaler = try Settings(flags: ["--machine", "m1"], variable: { _ in nil }) { _ in [] }
        let machines = try [scaler.inheritedText, scaler.inheritedTextWithMachine].map { text in
            try Settings(flags: [], variable: { [Settings.inheritedVariable: text][$0] }) { _ in []
            }
            .machine?.text
        }
        #expect(machines == [nil, "m1"])
        #expect(!scaler.inheritedFlags.contains { $0.name == "machine" })
    }
}
