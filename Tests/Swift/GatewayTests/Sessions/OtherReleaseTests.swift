import Core
import Game
import Gossip
import RoomMessages
import Testing

@testable import Gateway
@testable import PlayerProtocol

@Suite struct OtherReleaseTests {

    @Test func `a handed-over session keeps its profile behind a part of a later release`() throws {
        var (saved, writer) = (SavedSession(id: SessionID(1)), WireWriter())
        (saved.profile.key, saved.signedName) = (9, "Ana")
        saved.encode(into: &writer)
        // The number of parts follows the ID.
        var bytes = writer.bytes
        bytes[8] += 1
        bytes.insert(contentsOf: [200, 2, 7, 7], at: 9)
        var reader = WireReader(bytes.span.bytes)
        let read = try SavedSession(from: &reader)
        try reader.finish()
        #expect(read.profile == saved.profile && read.signedName == "Ana")
    }
}
