import Core
import Testing

@testable import Gossip

@Suite struct ReplicaPlanTests {
    @Test func `a new cluster has a store, also beside an incompatible node`() {
        #expect(StoreNodes(replicas: nil).store.minimum == 2)
        let nodes = StoreNodes(replicas: nil) { if $0 == 8 { $1.capabilities = [] } }
        #expect(nodes.view.store?.phase == .inUse)
    }

    @Test func `a node without the capability gets neither rooms nor a vote`() {
        let nodes = StoreNodes(replicas: [0]) { if $0 > 4 { $1.capabilities = [] } }
        nodes.fail([4])
        nodes.pass(.seconds(5))
        #expect(nodes.view.servers.map(\.id) == nodes.ids([0, 1, 2, 3]).sorted())
        #expect(nodes.view.nodes == Set(nodes.ids([0, 1, 2, 3, 4])))
    }

    @Test
    func `a node that returns with an incompatible release loses its rooms, vote and replica`() {
        let nodes = StoreNodes(replicas: [5, 6, 4])
        nodes.change([4]) {
            $0.incarnation = Incarnation(instance: 6)
            $0.metadata.capabilities = Capabilities(rawValue: 0x1F)
        }
        nodes.pass(.seconds(5))
        #expect(nodes.view.nodes == Set(nodes.ids([0, 1, 2, 3, 5, 6, 7, 8])))
        #expect(nodes.view.voters.members.count == 5)
    }

    @Test func `no voter agrees to a view that adds an incompatible node`() {
        let nodes = StoreNodes { if $0 == 8 { $1.capabilities = Capabilities(rawValue: 0x1F) } }
        let view = nodes.view
        let now = nodes.network.now
        var evidence = Evidence(own: nodes.members[0].id, timing: ViewTiming(), now: now)
        for member in nodes.members { evidence.update(member, receivedAt: now, now: now) }
        func agrees(to servers: [View.Server], _ voters: Voters) -> Bool {
            let next = View(
                number: view.number + 1, lineage: view.lineage, servers: servers, voters: voters,
                store: view.store)
            return ViewRules.voterAgrees(to: next, after: view, evidence: evidence, now: now)
        }
        func voters(adding index: Int) -> Voters {
            Voters(view.voters.members + [VoterID(node: nodes.members[index].id, disk: 1)])
        }
        let server = View.Server(id: nodes.members[8].id, instance: 5)
        #expect(agrees(to: view.servers, voters(adding: 7)))
        #expect(!agrees(to: view.servers, voters(adding: 8)))
        #expect(!agrees(to: view.servers + [server], view.voters))
    }

    @Test func `founding replicas are spread, and one that delivers results is first`() {
        let nodes = StoreNodes(replicas: nil) {
            ($1.machine, $1.zone, $1.deliversResults) = ("m\($0 / 2)", $0 < 6 ? "a" : "b", $0 == 1)
            if $0 == 6 { $1.state = .draining }
        }
        #expect(nodes.replicas == [1, 7, 2] && Set(nodes.states) == [.founding])
        #expect(StoreNodes(replicas: nil) { $1.machine = "m\($0 % 2)" }.store.minimum == 1)
    }

    @Test func `a view records a second disk before the primary lists it`() {
        let nodes = StoreNodes(replicas: [5]) { if $0 != 5 { $1.disk = .max } }
        #expect(!nodes.store.hasHadTwoDisks)
        nodes.change([8]) { $0.metadata.disk = 1 }
        nodes.pass(.seconds(1))
        #expect(nodes.replicas == [5] && nodes.store.hasHadTwoDisks)
    }

    @Test func `the first disk founds the store, and only another disk replaces it`() {
        let nodes = StoreNodes(replicas: nil) { $1.disk = .max }
        #expect(nodes.replicas.isEmpty)
        nodes.change([8]) { $0.metadata.disk = 1 }
        nodes.fail([8])
        #expect(nodes.replicas == [8] && nodes.store.minimum == 1)
        nodes.change([7]) { $0.metadata.disk = 1 }
        #expect(nodes.replicas == [7])
    }

    @Test func `a founding replica stays so through a restart, and is dropped when it is gone`() {
        let nodes = StoreNodes(state: .founding)
        nodes.restart([6])
        nodes.fail([5, 7])
        #expect(
            nodes.store.replicas == [
                .init(node: nodes.members[6].id, instance: 6, state: .founding)
            ])
    }

    @Test(arguments: [[5, 6, 7], [5, 8], [8, 6, 7]])
    func `a request leads to one view at once, even if only one voter receives it`(list: [Int]) {
        let nodes = StoreNodes()
        nodes.network.isLost = { $0 == 5 && $1 != 0 }
        nodes.request(list)
        #expect(nodes.view.number == 10 && nodes.replicas == list)
        nodes.pass(.seconds(3))
        #expect(nodes.view.number == 10)
    }

    @Test func `a lost request is repeated`() {
        let nodes = StoreNodes()
        nodes.network.isLost = { _, _ in true }
        nodes.request([5], minimum: 1)
        nodes.network.isLost = { _, _ in false }
        nodes.pass(.milliseconds(25))
        #expect(nodes.replicas == [5] && nodes.store.minimum == 1)
    }

    @Test(arguments: [(9, 6), (8, 5), (10, 5)])
    func `a request of another node or for another view is ignored`(view: Int, sender: Int) {
        let nodes = StoreNodes()
        let request = ReplicaRequest(view: UInt64(view), replicas: nodes.list([6]), minimum: 1)
        let message = ViewMessage(lineage: 1 << 40, .change(.replicas(request)))
        nodes.handle(.replicas(request), at: sender)
        nodes.handle(.message(message, from: nodes.members[sender].id), at: 0)
        nodes.fail([8])
        #expect(nodes.view.number == 10 && nodes.replicas == [5, 6, 7])
    }

    @Test(arguments: [0, 1])
    func `a voter's hung disk delays a request by at most the stagger`(primary: Int) {
        let nodes = StoreNodes(replicas: [primary, 6, 7])
        nodes.network.hungDisks = [0]
        for number: UInt64 in 10...13 {
            nodes.request([primary, 6], at: primary)
            nodes.pass(ViewTiming().stagger)
            #expect(nodes.view.number == number)
        }
    }

    @Test func `a restarted primary yields only to a current replica`() {
        let nodes = StoreNodes()
        nodes.restart([5, 6])
        #expect(nodes.replicas.first == 7 && nodes.states == [.current, .restarted, .restarted])
        nodes.restart([7])
        #expect(nodes.replicas.first == 7 && Set(nodes.states) == [.restarted])
        nodes.request([7, 5], at: 7)
        #expect(nodes.store.replicas.map(\.instance) == [6, 6])
    }

    @Test func `the voters apply a restart to a requested list`() {
        let nodes = StoreNodes()
        nodes.restart([8])
        nodes.request([5, 8])
        #expect(nodes.view.number == 11 && nodes.states == [.current, .restarted])
    }

    @Test func `a replica whose clock went back adopts a newer instance`() {
        let nodes = StoreNodes { if $0 == 6 { $1.modes = .balancer } }
        nodes.restart([6])
        nodes.restart([6], instance: 2)
        #expect(nodes.effects[6].contains(.adoptNewerInstance(6)))
    }

    @Test func `the view that removes the primary's server has a new primary`() {
        let nodes = StoreNodes { $1.deliversResults = $0 == 7 }
        nodes.fail([5])
        #expect(nodes.view.number == 10 && nodes.replicas == [7, 6] && nodes.departed == [5])
        nodes.fail([7])
        nodes.pass(.seconds(20))
        #expect(nodes.view.number == 11 && nodes.replicas == [6, 7] && nodes.store.minimum == 2)
    }

    @Test func `a primary with broken links yields, and stays listed`() {
        let nodes = StoreNodes()
        let link = BrokenLink(to: nodes.members[5].id, .refused)
        nodes.change([0, 1, 2]) { $0.metadata.brokenLinks = [link] }
        nodes.pass(.seconds(2))
        #expect(nodes.replicas == [6, 5, 7])
    }

    @Test(arguments: [[5, 6], [6, 7, 5]])
    func `the suspicion of one voter changes no replica`(list: [Int]) {
        let nodes = StoreNodes(replicas: list, state: .restarted) {
            if $0 == 5 { $1.modes = .balancer }
        }
        nodes.restart([5])
        if list[0] != 5 { nodes.request(list, at: list[0]) }
        var (before, suspect) = (nodes.view, nodes.members[5])
        suspect.status = .failed
        nodes.handle(.member(suspect, receivedAt: nil), at: 0)
        nodes.pass(.seconds(5))
        #expect(nodes.view == before)
        nodes.fail([5])
        nodes.pass(.seconds(2))
        #expect(nodes.replicas != list)
    }

    @Test func `a gone replica stays unless current ones are on two machines`() {
        let shared = StoreNodes { if $0 == 5 || $0 == 6 { $1.machine = "m" } }
        shared.fail([7])
        let restarted = StoreNodes()
        restarted.restart([6])
        restarted.fail([7])
        #expect(shared.replicas == [5, 6, 7] && restarted.replicas == [5, 6, 7])
    }
}
