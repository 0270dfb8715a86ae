import Core
import Testing

@testable import Gossip

/// A voter whose disk hangs still gossips, so nothing shows that it can't vote.
@Suite struct HungDiskTests {
    @Test(arguments: 0..<3, [1, 2])
    func `a hung voter never gets the vote of one that leaves`(hung: Int, offset: Int) throws {
        let stopping = (hung + offset) % 3
        let staying = 3 - hung - stopping
        var cluster = ViewCluster(count: 3, seed: 1)
        cluster.lossPercent = 0
        cluster.run(for: .seconds(10))
        try #require(cluster.view(at: staying)?.voters.members.count == 3)
        var pace = DiskPace.quick
        cluster.observe = { effect, index in
            if index == hung, case .diskPace(let new) = effect { pace = new }
        }
        cluster.hungDisks = [hung]
        cluster.announce(at: stopping) { ($0.state, $0.isRetiring) = (.draining, true) }
        cluster.run(for: .seconds(3))
        #expect(pace == .hung)
        cluster.announce(at: hung) { $0.diskPace = .hung }
        cluster.run(for: .seconds(5))
        #expect(cluster.view(at: staying)?.voters.members.map(\.node) == [ViewCluster.id(staying)])
    }
}
