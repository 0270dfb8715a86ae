import ClusterModel
import Core
import MemoryStore
import Testing

@testable import StoreMessages
@testable import StoreReplication

@Suite struct StoreMachineTests {
    @Test func `no event is sent before the import has ended`() throws {
        let disk = MemoryStorage()
        var machine = StoreMachine(disk, events: [.alarm], cluster: "hokm")
        func due(
            _ phase: StorePhase = .inUse, _ commands: [StoreCommand] = [],
            now: Instant = 0
        ) throws -> [SiteEntry] {
            var store = StoreView()
            store.phase = phase
            let base = try disk.state().position
            let proposal = BatchProposal(
                view: View(number: 1, lineage: 1, servers: [], voters: Voters([]), store: store),
                base: base,
                position: StorePosition(
                    lineage: 1, view: 1, number: (base?.number ?? 0) + 1, stamp: 1),
                commands: commands, outcomes: [], hasWebhook: true)
            let prepared = try machine.prepare(proposal, now: now)
            if let batch = prepared.batch { try disk.write([batch], keepsLog: false) }
            return prepared.due
        }
        let event = SiteEntry(.alarm, origin: "a", time: 1, data: [])
        #expect(try due(.importing, [.adopt(event)]).isEmpty)
        #expect(try due(.importing, now: 10_000).isEmpty)
        #expect(try due(now: 10_000) == [event])
    }
}
