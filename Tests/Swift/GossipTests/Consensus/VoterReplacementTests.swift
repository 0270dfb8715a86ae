import Core
import Testing

@testable import Gossip

/// Tests of the steps by which a running voter is replaced.
@Suite struct VoterReplacementTests {
    @Test(arguments: [3, 5])
    func `each step survives as many losses as the first set`(count: Int) {
        let all = (0...count).map { VoterID(node: NodeID(name: "v\($0)"), disk: 1) }
        let losses = (0..<1 << all.count).filter { $0.nonzeroBitCount == count / 2 }.map { bits in
            all.indices.filter { bits >> $0 & 1 == 1 }.map { all[$0] }
        }
        for added in all {
            for removed in all where removed != added {
                var voters = Voters(all.filter { $0 != added })
                while let next = voters.step(adding: added, removing: removed) {
                    voters = next
                    #expect(losses.allSatisfy { lost in next.isQuorum { !lost.contains($0) } })
                }
                #expect(voters == Voters(all.filter { $0 != removed }))
            }
        }
    }
}
