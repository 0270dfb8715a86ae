import Policy
import Testing
import YAML

@testable import Provisioners
@testable import Scaler

@Suite struct ProvisionerPlanTests {
    @Test func `each kind reads its own settings`() throws {
        #expect(try ProvisionerPlan(yaml: "{type: process}") == .process(ProvisionerPlan.Process()))
        #expect(
            try ProvisionerPlan(yaml: "{type: process, flags: [--bots, strong], stopTime: 5s}")
                == .process(
                    ProvisionerPlan.Process(flags: ["--bots", "strong"], stopTimeMax: .seconds(5))))
        #expect(
            try ProvisionerPlan(yaml: "{type: command, command: [/opt/vm, eu-1], timeout: 90s}")
                == .command(
                    ProvisionerPlan.Script(words: ["/opt/vm", "eu-1"], timeMax: .seconds(90))))
        #expect(
            try ProvisionerPlan(
                yaml: "{type: systemd, unit: game@.service, systemctl: [sudo, systemctl]}")
                == .systemd(
                    ProvisionerPlan.Units(template: "game@", systemctl: ["sudo", "systemctl"])))
    }

    @Test(arguments: [
        ("{type: docker}", "a docker provisioner needs its image"),
        ("{type: command}", "a command provisioner needs its command"),
        (
            "{type: process, comand: x}",
            "unknown key 'comand'; known here: type, program, programs, flags, stopTime"
        ),
        ("{type: command, command: x, timeout: 0s}", "0 is not between 1s and 10m"),
        ("{type: systemd, unit: ../x}", "'../x' where a template unit's name is expected"),
    ])
    func `invalid settings are refused with their position`(text: String, reason: String) throws {
        let error = #expect(throws: YAMLError.self) { try ProvisionerPlan(yaml: text) }
        #expect(error?.reason == reason)
        #expect(error?.mark.line == 6)
    }
}

extension ProvisionerPlan {
    /// Reads a policy that has this `provisioner` in line 6.
    init(yaml text: String) throws {
        let policy = """
            apiVersion: hokmd/v1
            kind: ScalingPolicy
            policy: two
            capacity: {playersPerInstance: 100}
            policies: {two: {fixed: 2}}
            provisioner: \(text)
            """
        let bytes = Array(policy.utf8)
        let read = try ScalingPolicy(bytes.span, file: "p.yaml") { _ in nil }
        try self.init(read.provisioner)
    }
}
