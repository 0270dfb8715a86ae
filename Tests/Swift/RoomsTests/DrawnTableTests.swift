import Core
import Game
import Gossip
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

/// A pool of two seats without bots. The user `n` has the session `n` and the entry `en`.
@Suite struct DrawnTableTests {
    private let gateway = GatewayID(1)
    private var matchmaker = Matchmaker()
    private var generator = SplitMix64(seed: 1)
    private var now: Instant = 0

    init() {
        let server = View.Server(id: NodeID(rawValue: 9), instance: 1)
        matchmaker.install(View(number: 1, lineage: 1, servers: [server], voters: Voters([])))
    }

    @discardableResult
    private mutating func seek(_ number: UInt64) -> [RoomFrame] {
        var user = SignedUser(id: "u\(number)", pool: "gold")
        user.entry = PoolEntry(id: "e\(number)", secondsLeft: 600)
        user.poolSettings.allowsBots = false
        user.poolSettings.options.houseRules = HouseRules(players: 2)
        return matchmaker.seek(
            SessionID(number), of: gateway, as: user, id: nil, givesSigns: true, now: now
        ).map(\.frame)
    }

    /// Leaves the counts of missing users out.
    private mutating func run(for time: Duration) -> [RoomFrame] {
        allFrames(within: time).filter { if case .missing = $0 { false } else { true } }
    }

    @Test mutating func `a waiting user learns how many users are missing, once for each change`() {
        seek(1)
        #expect(allFrames(within: .seconds(2)) == [.missing(SessionID(1), count: 1)])
        seek(2)
        #expect(allFrames(within: .seconds(2)) == [1, 2].map { .missing(SessionID($0), count: 0) })
    }

    private mutating func allFrames(within time: Duration) -> [RoomFrame] {
        let end = now + time
        var frames: [RoomFrame] = []
        while now < end {
            now = now + .milliseconds(50)
            guard matchmaker.isDue(at: now) else { continue }
            frames += matchmaker.advance(to: now, using: &generator).map(\.frame)
        }
        return frames
    }

    private mutating func drawTwo() {
        seek(1)
        seek(2)
        let frames = run(for: .milliseconds(4_500))
        #expect(frames.count == 2 && frames.contains(.drawn(SessionID(1))))
    }

    private mutating func answer(_ numbers: UInt64...) {
        for number in numbers {
            matchmaker.confirm(SessionID(number), of: gateway)
            matchmaker.record(.checked("e\(number)"))
        }
    }

    private func assigned(in frames: [RoomFrame]) -> [UInt64] {
        frames.compactMap { if case .assigned(let id, _, _, _) = $0 { id.rawValue } else { nil } }
            .sorted()
    }

    @Test mutating func `a table is assigned as soon as all have answered and are checked`() {
        drawTwo()
        answer(1)
        matchmaker.confirm(SessionID(2), of: gateway)
        #expect(run(for: .seconds(1)).isEmpty)
        matchmaker.record(.checked("e2"))
        #expect(assigned(in: run(for: .milliseconds(50))) == [1, 2])
    }

    @Test mutating func `a silent user leaves the queue, and the other one is drawn next`() {
        drawTwo()
        answer(2)
        seek(3)
        let frames = run(for: .milliseconds(3_250))
        #expect(frames.first == .close(SessionID(1), .tryLater) && assigned(in: frames).isEmpty)
        answer(2, 3)
        #expect(assigned(in: run(for: .milliseconds(50))) == [2, 3])
    }

    @Test mutating func `an entry that is withdrawn at the draw spoils no table`() {
        drawTwo()
        matchmaker.record(.closed("e1", match: nil))
        answer(1, 2)
        #expect(run(for: .seconds(5)) == [.refused(SessionID(1), .badEntry)])
        #expect(matchmaker.has(SessionID(2)))
    }

    @Test mutating func `the entry of a waiting user is checked again and again`() {
        seek(1)
        _ = run(for: .seconds(5))
        #expect(matchmaker.entriesToCheck.map(\.entry?.id) == ["e1", "e1", "e1"])
    }

    @Test mutating func `the refusal of a used entry names its match`() throws {
        seek(1)
        matchmaker.record(.closed("e1", match: "~94RV5P-5c1f-1"))
        let room = try #require(RoomCode("94RV5P"))
        #expect(run(for: .seconds(1)) == [.entryUsed(SessionID(1), room, match: "~94RV5P-5c1f-1")])
    }

    @Test mutating func `a user whose table has failed gets the place in the queue back`() {
        drawTwo()
        answer(1, 2)
        _ = run(for: .seconds(6))
        seek(3)
        #expect(seek(1) == [.queued(SessionID(1), id: nil, position: 1)])
    }
}
