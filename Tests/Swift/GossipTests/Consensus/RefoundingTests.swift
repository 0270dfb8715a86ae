import Core
import Testing

@testable import Gossip

/// Tests of a node in whose cluster most voters were servers that its scaler had launched. Version
/// 0.1.0 allowed that.
@Suite struct RefoundingTests {
    private static let lineage: UInt64 = 1 << 40
    private let own = NodeID(name: "a1")
    private let launched = Set(["auto-1", "auto-2"].map { NodeID(name: $0) })

    /// The node's view machine after a start with that view, with these members present.
    private func machine(
        founders: Int = 1, sees names: [String] = []
    ) -> (ViewMachine, Randomness) {
        let voters = Voters(
            [VoterID(node: own, disk: 7)] + launched.map { VoterID(node: $0, disk: 1) })
        let servers = ([own] + launched).map { View.Server(id: $0, instance: 5) }
        let view = View(number: 9, lineage: Self.lineage, servers: servers, voters: voters)
        var machine = ViewMachine(
            ViewMachine.Configuration(id: own, founders: founders),
            stored: Promises(disk: 7, view: view), now: .origin)
        var random = Randomness(seed: 1)
        var events: [ViewEvent] = [.start]
        for name in ["a1"] + names {
            let metadata = Metadata(
                modes: .all, state: .ready, capacity: 1, disk: 7, lineage: Self.lineage)
            events.append(
                .member(
                    Member(
                        name: name, address: Network.address(1),
                        incarnation: Incarnation(instance: 5), metadata: metadata),
                    receivedAt: .origin))
        }
        for event in events { _ = machine.handle(event, now: .origin, using: &random) }
        return (machine, random)
    }

    @Test func `a node founds its cluster again when all other voters have ended`() throws {
        var (machine, random) = machine()
        #expect(!machine.seesMajority)
        let effects = machine.handle(.ended(launched), now: .origin, using: &random)
        #expect(effects.contains(.refounded(after: 9)))
        let view = try #require(machine.view)
        // The number continues that of the former view, since the epochs of this node's rooms
        // depend on it.
        #expect(view.number == 10 && view.lineage != Self.lineage)
        #expect(view.servers == [View.Server(id: own, instance: 5)])
        #expect(view.voters == Voters([VoterID(node: own, disk: 7)]))
        #expect(machine.seesMajority)
        var later: [ViewEffect] = []
        for case .persist(_, let token) in effects {
            later += machine.handle(.persisted(token: token), now: .origin, using: &random)
        }
        #expect(later.contains(.install(view)))
        // The next view only begins the import, though the node's metadata still has the former lineage.
        let next = try #require(machine.plan.view)
        #expect(next.servers == view.servers && next.voters == view.voters)
        #expect(next.store?.phase == .importing)
    }

    @Test(arguments: ["one still runs", "another node is there", "it joined others"])
    func `a node waits while other voters may still run`(why: String) {
        var (machine, random) = machine(
            founders: why == "it joined others" ? 0 : 1,
            sees: why == "another node is there" ? ["b1"] : [])
        let ended = why == "one still runs" ? [NodeID(name: "auto-1")] : launched
        let effects = machine.handle(.ended(ended), now: .origin, using: &random)
        #expect(!effects.contains(.refounded(after: 9)))
        #expect(machine.view?.number == 9 && !machine.seesMajority)
    }
}
