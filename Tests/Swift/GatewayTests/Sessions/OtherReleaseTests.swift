import Core
import Game
import Gossip
import Link
import Requests
import Testing

@testable import Gateway
@testable import PlayerProtocol

@Suite struct OtherReleaseTests {
    @Test func `each server gets a pending request in the form that it reads`() {
        var bench = TableBench()
        bench.join()
        let tagged = bench.input(anna, 1, .table(.concede(true)))
        #expect(bench.player(#"{"type":"concede"}"#) == [tagged])
        let older = bench.events { $0.table.linkUp(anna, .ofRelease03, now: $0.now) }
        #expect(older.last == bench.input(anna, 1, .table(.replay(hand: 1 << 29))))
        #expect(bench.up(anna).last == tagged)
    }

    @Test(arguments: [(Capabilities.ofRelease03, ErrorCode.notSupported), (.ours, .notJoined)])
    func `a request that a linked server lacks is refused`(
        capabilities: Capabilities, code: ErrorCode
    ) {
        var (router, effects, generator) = (Router(), [SessionEffect](), SplitMix64(seed: 1))
        router.linkUp(anna, capabilities)
        var session = SessionMachine(
            id: SessionID(1), tokens: SeatTokens(key: Array(1...32)), now: .origin)
        let body = PlayerMessage.Body.input(.table(.unknown(tag: 200, fields: [])))
        var message = PlayerMessage(id: 1, body: body, profile: ClientProfile(), auth: nil)
        session.handle(
            &message, now: .origin, wallClock: 0, router: &router, using: &generator,
            effects: &effects
        ) { _, _ in nil }
        #expect(effects == [.send(ServerMessage.error(re: 1, code))])
    }

    @Test func `a handed-over session keeps extras behind a part of a later release`() throws {
        var (saved, writer) = (SavedSession(id: SessionID(1)), WireWriter())
        (saved.profile.level, saved.profile.hasExtras, saved.signedName) = (2, true, "Ana")
        saved.encode(into: &writer, format: .tagged)
        // The number of parts follows the ID.
        var bytes = writer.bytes
        bytes[8] += 1
        bytes.insert(contentsOf: [200, 2, 7, 7], at: 9)
        var reader = WireReader(bytes.span.bytes)
        let read = try SavedSession(from: &reader, format: .tagged)
        try reader.finish()
        #expect(read.profile == saved.profile && read.signedName == "Ana")
    }
}
