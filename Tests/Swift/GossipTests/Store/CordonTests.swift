import Core
import Testing

@testable import Gossip

@Suite struct CordonTests {
    private let nodes = StoreNodes()
    private var id: NodeID { nodes.members[8].id }

    /// The scaler's node has no vote.
    private func request(_ indices: [Int], after number: UInt64? = nil) {
        let request = CordonRequest(view: number ?? nodes.view.number, servers: nodes.ids(indices))
        nodes.handle(.cordon(request), at: 7)
        nodes.pass(.seconds(1))
    }

    @Test func `a cordoned server stays out of the views until its cordon is lifted`() {
        nodes.fail([8], as: .left)
        request([8])
        nodes.restart([6, 8])
        #expect(nodes.store.cordoned == [id] && nodes.view.server(id) == nil)
        request([])
        #expect(nodes.view.server(id)?.state == .serving)
    }

    @Test func `a server is cordoned only when it can't get or keep rooms`() {
        request([8])
        #expect(nodes.store.cordoned.isEmpty)
        nodes.change([8]) { $0.metadata.state = .warming }
        request([8])
        #expect(nodes.store.cordoned.isEmpty)
        nodes.change([8]) { $0.metadata.state = .draining }
        request([8])
        #expect(nodes.store.cordoned == [id])
    }

    @Test func `a server behind a cut is cordoned only after its lease`() {
        nodes.fail([8])
        request([8])
        #expect(nodes.store.cordoned.isEmpty)
        nodes.pass(.seconds(150))
        #expect(nodes.store.cordoned == [id])
    }

    @Test func `a late request lifts no cordon`() {
        nodes.fail([8], as: .left)
        let former = nodes.view.number
        request([8])
        request([], after: former)
        #expect(nodes.store.cordoned == [id])
    }

    @Test func `a cordoned server gets no vote`() {
        nodes.fail([6, 8], as: .left)
        request([6, 8])
        nodes.restart([6, 8])
        for voter in [2, 3, 4] {
            nodes.fail([voter])
            nodes.pass(.seconds(30))
        }
        #expect(nodes.view.voters.members.count == 5)
        #expect(!nodes.ids([6, 8]).contains { nodes.view.voters.contains($0) })
    }
}
