import Core
import Gossip
import Testing

@testable import Link

@Suite struct LinkRegistryTests {
    private var registry = LinkRegistry(instance: 1)
    private var generator = Randomness(seed: 1)
    private let node = NodeID(name: "b")
    private let address = Address(ipv4: 0x7F00_0001, port: 1)

    private mutating func update(
        _ status: MemberStatus, _ modes: Metadata.Modes = .server
    ) -> [LinkRegistry.Effect] {
        registry.updateMember(node, status: status, modes: modes, address: address, now: .origin)
    }

    private func endpoint(instance: UInt64 = 1, loop: UInt16 = 0) -> LinkEndpoint {
        LinkEndpoint(node: node, instance: instance, purpose: .node, loop: loop)
    }

    private mutating func accept() -> LinkID? { registry.accept() }

    private mutating func end(_ id: LinkID, _ ending: LinkEnding = .lost) {
        registry.ended(id, ending, now: .origin, using: &generator)
    }

    @Test mutating func `a member is dialled only while it is a present server`() {
        #expect(update(.alive, .balancer) == [])
        #expect(update(.alive) == [.dial(LinkID(1), node, address)])
        #expect(update(.suspect) == [])
        #expect(update(.failed) == [.close(LinkID(1), .closed)])
        end(LinkID(1), .closed)
        // The failure is remembered for a while.
        #expect(registry.tick(now: registry.deadline) == [])
        #expect(registry.deadline == .never)
    }

    @Test mutating func `a lost link is dialled again after a back-off`() {
        _ = update(.alive)
        registry.established(LinkID(1), with: endpoint(), now: .origin)
        #expect(registry.link(to: node) == LinkID(1))
        end(LinkID(1))
        #expect(registry.link(to: node) == nil)
        #expect(registry.lastFailure(of: node) == .lost)
        #expect(registry.tick(now: .origin) == [])
        #expect(registry.tick(now: registry.deadline) == [.dial(LinkID(2), node, address)])
    }

    @Test mutating func `a peer that was late twice gets more time, and so does each caller`()
        throws
    {
        _ = update(.alive)
        var patience: [Bool] = []
        for attempt: UInt64 in 1...3 {
            patience.append(registry.isPatient(with: LinkID(attempt)))
            end(LinkID(attempt), .noHello)
            _ = registry.tick(now: registry.deadline)
        }
        #expect(patience == [false, false, true])
        let caller = accept()
        #expect(registry.isPatient(with: try #require(caller)))
    }

    @Test mutating func `the late end of a closed link does not affect the next one`() {
        _ = update(.alive) + update(.failed) + update(.alive)
        registry.established(LinkID(2), with: endpoint(), now: .origin)
        end(LinkID(1))
        #expect(registry.link(to: node) == LinkID(2))
        #expect(registry.deadline == .never)
    }

    @Test mutating func `a link replaces those of older instances and of the same loop`() throws {
        let ids = (accept(), accept())
        let (old, new) = (try #require(ids.0), try #require(ids.1))
        registry.established(old, with: endpoint(instance: 2), now: .origin)
        let replacing = LinkRegistry.Admission.admitted([.close(old, .superseded)])
        #expect(registry.admission(of: endpoint(instance: 1), on: new) == .refused(.formerInstance))
        #expect(registry.admission(of: endpoint(instance: 2), on: new) == replacing)
        #expect(registry.admission(of: endpoint(instance: 2, loop: 1), on: new) == .admitted([]))
        #expect(registry.admission(of: endpoint(instance: 3, loop: 1), on: new) == replacing)
    }

    @Test mutating func `a store's newer instance leaves the links of its gateway alone`() throws {
        let ids = (accept(), accept())
        let (old, new) = (try #require(ids.0), try #require(ids.1))
        registry.established(old, with: endpoint(instance: 1), now: .origin)
        let store = LinkEndpoint(node: node, instance: 2, purpose: .store)
        #expect(registry.admission(of: store, on: new) == .admitted([]))
        registry.established(new, with: store, now: .origin)
        #expect(registry.admission(of: endpoint(loop: 1), on: LinkID(3)) == .admitted([]))
    }

    @Test mutating func `no link is accepted above the limit or after the stop`() {
        var limits = LinkLimits()
        limits.acceptedMax = 1
        registry = LinkRegistry(instance: 1, limits: limits)
        #expect([accept(), accept()] == [LinkID(1), nil])
        end(LinkID(1))
        #expect(accept() == LinkID(2))
        #expect(registry.stop() == [.close(LinkID(2), .closed)])
        end(LinkID(2), .closed)
        #expect(accept() == nil)
    }

    @Test func `gossip probes after a lost link, but not after one that was closed on purpose`() {
        #expect(registry.probeAfterLinkLoss(to: node, .silent) == .probe(node))
        #expect(registry.probeAfterLinkLoss(to: node, .closed) == nil)
        #expect(registry.probeAfterLinkLoss(to: node, .superseded) == nil)
    }
}
