import Provisioners
import Testing

@testable import Monitoring
@testable import NodeAdmin
@testable import hokmd

@Suite struct MachineCapacityTests {
    private func capacity(cores: Double, megabytes: Double?) -> String {
        let found = MachineCapacity(cores: cores, memoryBytes: megabytes.map { $0 * 1e6 })
        return "\(found.players) \(found.limitedBy)"
    }

    @Test func `the scarcest resource decides`() {
        #expect(capacity(cores: 8, megabytes: nil) == "100000 cpu")
        #expect(capacity(cores: 0.1, megabytes: 512) == "10000 cpu")
        #expect(capacity(cores: 1, megabytes: 256) == "8000 memory")
        #expect(capacity(cores: 1, megabytes: 50) == "100 memory")
    }

    @Test func `a number keeps its meaning, and launched processes always get one`() throws {
        func settings(_ flags: String...) throws -> Settings {
            try Settings(flags: flags, variable: { _ in nil }) { _ in Array("capacity: 7".utf8) }
        }
        #expect(try settings("--config", "f").capacity == .players(7))
        #expect(try settings("--capacity", "5000").inheritedText == "capacity=5000")
        var derived = try settings("--config", "f", "--capacity", "auto")
        derived.rooms.capacity = 12_000
        #expect(derived.capacity == .auto && derived.inheritedText.isEmpty)
        #expect(derived.inheritedFlags.contains { $0 == ("capacity", "5000") })
        for text in ["0", "1000001", "many", ""] {
            #expect(throws: SettingsError.self) { try settings("--capacity", text) }
        }
    }

    @Test(arguments: [
        ([String](), [String](), CapacitySetting.auto),
        (["--capacity", "5000"], [], .players(5_000)), ([], ["--capacity=5000"], .players(5_000)),
    ])
    func `a launched process derives its capacity only if the operator has set no number`(
        scaler: [String], ofPolicy: [String], expected: CapacitySetting
    ) throws {
        let settings = try Settings(flags: scaler, variable: { _ in nil }) { _ in [] }
        guard case .process(var plan) = try ProvisionerPlan(settings.scalingPolicy().provisioner)
        else { preconditionFailure("the shipped policy starts processes") }
        plan.flags = ofPolicy
        let template = settings.serverTemplate(plan)
        let server = try Settings(
            flags: template.flags,
            variable: { name in
                template.assignments.first { $0.hasPrefix("\(name)=") }
                    .map { String($0.dropFirst(name.count + 1)) }
            }
        ) { _ in [] }
        #expect(server.capacity == expected)
    }

    @Test func `balancers are the bottleneck above three quarters of either limit`() {
        #expect(BalancerDemand([.init(connections: 0.75, cpu: 0.2)])?.text == nil)
        let busy = BalancerDemand([
            .init(connections: 0.1, cpu: 0.9), .init(connections: 0.1, cpu: 0.8),
        ])
        #expect(busy?.text?.contains("85 % of their CPU: run 3 instead of 2") == true)
    }
}
