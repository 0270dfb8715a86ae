import Core
import Gossip
import Link
import Policy
import Provisioners
import Testing
import YAML

@testable import Scaler

@Suite struct ScalerNodeTests {
    private let own = scaler(1)
    private var node: ScalerNode

    init() throws { node = try Self.node(testPolicy()) }

    private static func node(_ policy: ScalingPolicy) throws -> ScalerNode {
        try ScalerNode(
            .init(id: scaler(1).id, cluster: "test", hasRooms: false, savesState: true),
            machine: ScalerMachine(policy, at: monday),
            policy: PolicyStatus(policy, source: "p", loadedAt: monday))
    }

    @discardableResult
    private mutating func handle(_ event: ScalerNode.Event) -> [ScalerNode.Effect] {
        let cluster = ClusterState(own: own, seesMajority: true, scalers: [own], servers: [])
        return node.handle(event, now: monday) { cluster }
    }

    private mutating func becomeActive() -> [ScalerNode.Effect] {
        handle(.tick)
        return handle(.listed([], request: 1))
    }

    private func audits(in effects: [ScalerNode.Effect]) -> [String] {
        effects.compactMap { if case .audit(let action) = $0 { "\(action.id)" } else { nil } }
    }

    @Test(arguments: [nil, "disk full"])
    mutating func `actions wait until the write of the state has ended`(failure: String?) {
        let before = becomeActive() + handle(.tick)
        #expect(before.contains { if case .save = $0 { true } else { false } })
        #expect(audits(in: before) == [])
        let after = handle(.saved(failure: failure))
        #expect(audits(in: after) == ["launch:auto-1", "launch:auto-2"])
        #expect(node.status.storeFault == failure)
    }

    @Test mutating func `a failed write is no alarm once another scaler acts`() {
        _ = becomeActive() + handle(.tick)
        handle(.saved(failure: "disk full"))
        let cluster = ClusterState(
            own: own, seesMajority: true, scalers: [scaler(0), own], servers: [])
        _ = node.handle(.tick, now: monday) { cluster }
        #expect(!node.status.report.isActing)
        #expect(node.status.storeFault == nil)
    }

    @Test mutating func `the state goes to the two linked servers with the lowest ids`() {
        for id: UInt64 in [9, 6, 8, 7] { handle(.linkUp(NodeID(rawValue: id))) }
        handle(.linkDown(NodeID(rawValue: 6)))
        let servers: [UInt64] = becomeActive().compactMap {
            if case .send(.scaler, _, let server) = $0 { server.rawValue } else { nil }
        }
        #expect(servers == [7, 8])
    }

    @Test mutating func `an invalid state of another scaler is only logged`() {
        let other = NodeID(rawValue: 2)
        let effects = handle(.sharedState(ScalerMessage(scaler: other, bytes: [1])))
        #expect(effects == [.log(.invalidState(from: other))])
    }

    @discardableResult
    private mutating func configure(_ policy: ScalingPolicy, refusal: String? = nil) throws
        -> [ScalerNode.Effect]
    {
        var configuration = ScalerConfiguration(
            policy: policy, settings: try ProvisionerPlan(policy.provisioner).scalerSettings)
        configuration.refusal = refusal
        return handle(.configured(configuration))
    }

    @Test mutating func `a new policy may change the limits and the kind of provisioner`() throws {
        var policy = try testPolicy(limits: "{min: 3, max: 6}")
        try configure(policy)
        #expect(node.machine.policy.limits.min == 3)
        policy.provisioner.type = .systemd
        let effects = try configure(policy)
        #expect(
            effects.contains { if case .replaceProvisioner(.systemd) = $0 { true } else { false } })
        #expect(node.status.provisioner == "systemd" && node.status.policy.loads == 3)
    }

    @Test mutating func `a refused edit counts once, and changes nothing`() throws {
        let policy = node.machine.policy
        for _ in 0..<2 { try configure(policy, refusal: "p:3: no such key") }
        #expect(node.status.policy.refusals == 1 && node.status.policy.loads == 1)
        try configure(policy)
        #expect(node.status.policy.refusal == nil)
    }

    @Test mutating func `a reloaded image with a version as its tag allows rollbacks`() throws {
        var policy = try testPolicy()
        policy.provisioner.type = .docker
        policy.provisioner.settings = try YAMLNode.parse("image: hokmd", file: "p")
        node = try Self.node(policy)
        policy.provisioner.settings = try YAMLNode.parse("image: hokmd:1.2.3", file: "p")
        try configure(policy)
        #expect(node.machine.context.settings.choosesVersion)
    }
}
