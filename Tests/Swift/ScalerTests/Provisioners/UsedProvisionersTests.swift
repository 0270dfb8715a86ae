import Policy
import Testing

@testable import Provisioners
@testable import Scaler

@Suite struct UsedProvisionersTests {
    @Test func `each provisioner is kept once, with its latest settings`() throws {
        let folder = try ScriptFolder()
        let policies = try [
            "command: [rent, --type, \"a: b\"]", "command: other",
            "command: [rent, --type, \"a: b\"], timeout: 5m",
        ].map { try testPolicy(more: "provisioner: {type: command, \($0)}") }
        for policy in policies {
            try UsedProvisioners(store: ScalerStore(existing: folder.path)).add(policy)
        }
        let expected = try [policies[2], policies[1]].map { try ProvisionerPlan($0.provisioner) }
        #expect(UsedProvisioners(store: ScalerStore(existing: folder.path)).plans == expected)
    }
}
