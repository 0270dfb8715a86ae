import Core
import Testing

@testable import Gossip

@Suite struct DepartedServersTests {
    private func view(_ number: UInt64, departed: Int = 1, servers: [View.Server] = []) -> View {
        let list = (0..<UInt64(departed)).map {
            StoreView.Departed(node: NodeID(rawValue: $0), instance: 1)
        }
        return View(
            number: number, lineage: 1, servers: servers, voters: Voters([]),
            store: StoreView(departed: list))
    }

    @Test func `a silent server is departed for 150 s, and one that has ended is not`() {
        let nodes = StoreNodes()
        nodes.fail([8])
        nodes.fail([7], as: .left)
        nodes.restart([6])
        nodes.pass(.seconds(147))
        #expect(nodes.departed == [8])
        nodes.pass(.seconds(2))
        #expect(nodes.departed.isEmpty)
    }

    @Test(arguments: [5, 6] as [UInt64])
    func `a server that is back is not departed`(instance: UInt64) {
        let nodes = StoreNodes()
        nodes.fail([8])
        nodes.restart([8], instance: instance)
        #expect(nodes.departed.isEmpty)
    }

    @Test(arguments: [true, false])
    func `a node without a vote reports an end to the voters`(isScaler: Bool) {
        let nodes = StoreNodes()
        nodes.fail([8])
        let id = nodes.members[8].id
        nodes.handle(.forgotten(id), at: 7)
        nodes.handle(isScaler ? .ended([id]) : .dismiss(id), at: 7)
        nodes.pass(.seconds(2))
        #expect(nodes.departed.isEmpty)
    }

    @Test func `a skipped view restarts the wait, and a suspension extends it`() {
        func time(_ seconds: Int) -> Instant { Instant.origin.advanced(by: .seconds(seconds)) }
        var departed = DepartedServers()
        for (number, end) in [(1, 151), (2, 151), (4, 154)] {
            departed.observe(view(UInt64(number)), wait: .seconds(150), now: time(number))
            #expect(departed.nextEnd(after: .origin) == time(end))
        }
        departed.discount(since: time(10), now: time(210))
        #expect(departed.nextEnd(after: .origin) == time(354))
    }

    @Test func `a full list drops its oldest server`() {
        let full = view(1, departed: 500, servers: [.init(id: NodeID(rawValue: 500), instance: 1)])
        let next = DepartedServers().next(after: full, servers: [], now: .origin) { _ in false }
        #expect(next.map(\.node.rawValue) == Array(1...500))
    }
}
