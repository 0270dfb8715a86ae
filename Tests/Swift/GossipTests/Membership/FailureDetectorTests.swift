import Core
import Testing

@testable import Gossip
@testable import Keys

@Suite struct FailureDetectorTests {
    private var node: MembershipState
    private var detector: FailureDetector
    private let other = NodeID(name: "n1")

    init() throws {
        let configuration = SWIMConfiguration(
            name: "n0", cluster: "test", address: Network.address(0), instance: 1,
            keyring: Keyring(primary: try #require(Key.generate())))
        node = MembershipState(configuration, generator: Randomness(seed: 1), now: .origin)
        node.table.insert(
            Member(name: "n1", address: Network.address(1), incarnation: Incarnation(instance: 1)),
            now: .origin)
        detector = FailureDetector(node: &node)
        detector.probeAfterHint(other, node: &node)
    }

    /// Advances the time, and returns the status of the probed member.
    private mutating func status(after time: Duration) -> MemberStatus? {
        node.now = node.now.advanced(by: time)
        detector.stepProbes(node: &node)
        detector.failExpiredSuspects(node: &node)
        return node.table[other]?.member.status
    }

    @Test mutating func `a member that does not answer becomes a suspect and then fails`() {
        #expect(status(after: Timing().period) == .suspect)
        #expect(status(after: Timing().suspicionMin) == .failed)
    }

    @Test mutating func `a member that answers stays alive`() {
        detector.concludeAlive(other)
        #expect(status(after: Timing().period) == .alive)
    }

    @Test mutating func `a late wake-up extends a suspicion`() {
        #expect(status(after: Timing().period) == .suspect)
        detector.discount(lateness: .seconds(5), node: &node)
        #expect(status(after: .seconds(5)) == .suspect)
        #expect(status(after: Timing().suspicionMin) == .failed)
    }
}
