import Core
import Testing

@testable import Gossip

@Suite struct FenceTests {
    private let nodes = StoreNodes()
    private var id: NodeID { nodes.members[8].id }

    /// The scaler's node has no vote.
    private func request(_ indices: [Int], after number: UInt64? = nil) {
        let request = FenceRequest(view: number ?? nodes.view.number, servers: nodes.ids(indices))
        nodes.handle(.fence(request), at: 7)
        nodes.pass(.seconds(1))
    }

    @Test func `a fenced server stays out of the views until its fence is lifted`() {
        nodes.fail([8], as: .left)
        request([8])
        nodes.restart([6, 8])
        #expect(nodes.store.fenced == [id] && nodes.view.server(id) == nil)
        request([])
        #expect(nodes.view.server(id)?.state == .serving)
    }

    @Test func `a server is fenced only when it can't get or keep rooms`() {
        request([8])
        #expect(nodes.store.fenced.isEmpty)
        nodes.change([8]) { $0.metadata.state = .warming }
        request([8])
        #expect(nodes.store.fenced.isEmpty)
        nodes.change([8]) { $0.metadata.state = .draining }
        request([8])
        #expect(nodes.store.fenced == [id])
    }

    @Test func `a server behind a cut is fenced only after its lease`() {
        nodes.fail([8])
        request([8])
        #expect(nodes.store.fenced.isEmpty)
        nodes.pass(.seconds(150))
        #expect(nodes.store.fenced == [id])
    }

    @Test func `a late request lifts no fence`() {
        nodes.fail([8], as: .left)
        let former = nodes.view.number
        request([8])
        request([], after: former)
        #expect(nodes.store.fenced == [id])
    }

    @Test func `a fenced server gets no vote`() {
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
