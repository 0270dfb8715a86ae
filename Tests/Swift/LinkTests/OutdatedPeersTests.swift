import Core
import Testing

@testable import Link

@Suite struct OutdatedPeersTests {
    private let outdated = OutdatedPeers(instances: [NodeID(name: "old"): 5])

    private func hello(_ name: String, instance: UInt64 = 5) -> Hello {
        Hello(protocols: ProtocolRange(2...2), cluster: "c", name: name, instance: instance)
    }

    @Test func `an outdated peer receives a hello without a common version`() throws {
        let peer = hello("old")
        var machine = LinkMachine(
            role: .accepted, hello: Hello(cluster: "c", name: "new", instance: 1),
            timing: LinkTiming(), limits: LinkLimits())
        var writer = WireWriter()
        peer.encode(into: &writer)
        let payload = writer.bytes
        _ = machine.secured(now: .origin)
        _ = machine.received(.hello, payload: payload.span.bytes, now: .origin)
        let refusal = try #require(outdated.refusal(of: peer, ours: .ours))
        let effect = machine.refuse(refusal)
        #expect(effect == .end(refusal, sendHello: true) && machine.hasEnded)
        #expect(machine.hello.protocols.common(with: peer.protocols) == nil)
    }

    @Test func `another node and an upgraded process are admitted`() {
        var successor = hello("old")
        successor.protocols = .ours
        for peer in [hello("other"), hello("old", instance: 6), successor] {
            #expect(outdated.refusal(of: peer, ours: .ours) == nil)
        }
        #expect(outdated.offer(.ours, as: .dialled(NodeID(name: "other"))) == .ours)
    }
}
