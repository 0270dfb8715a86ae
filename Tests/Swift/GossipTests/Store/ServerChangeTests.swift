import Core
import Testing

@testable import Gossip

/// Tests of what the store's part of a view records about its servers.
@Suite struct ServerChangeTests {
    private let nodes = StoreNodes()

    @Test func `a view shows which earlier ones had the same servers`() {
        nodes.fail([8])
        let first = nodes.view.number
        nodes.request([6, 5, 7])
        nodes.pass(.seconds(1))
        let second = nodes.view.number
        nodes.restart([8])
        #expect(first < second && second < nodes.view.number)
        #expect(nodes.store.hasSameServers(in: second, as: first))
        #expect(!nodes.store.hasSameServers(in: second, as: nodes.view.number))
        #expect(!nodes.store.hasSameServers(in: 1, as: 2))
    }

    @Test(arguments: [Metadata.State.draining, .warming])
    func `only a server on standby serves again after its drain`(state: Metadata.State) {
        // For a server that stops, the second record is that of a proposer who lacks the first.
        for each in [state, .ready] {
            nodes.change([8]) { $0.metadata.state = each }
            nodes.pass(.seconds(1))
        }
        let server = nodes.view.server(nodes.members[8].id)
        #expect(server?.state == (state == .draining ? .draining : .serving))
    }
}
