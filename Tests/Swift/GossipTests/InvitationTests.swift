import Core
import Testing

@testable import Gossip
@testable import Keys

@Suite struct InvitationTests {
    private var book = InvitationBook()
    private let secret: Key
    private let keyring: Keyring

    init() throws {
        secret = try #require(Key.generate())
        keyring = Keyring(primary: try #require(Key.generate()))
        _ = book.issue(secret, for: .seconds(60), under: keyring, now: .origin)
    }

    private mutating func refusal(of name: String, after seconds: Int = 0, keys: Keyring? = nil)
        throws -> String?
    {
        let request = book.request(
            in: GuestExchange(secret: secret).request(as: name, mode: "server"))
        return book.redeem(
            try #require(request), members: ["old"], keyring: keys ?? keyring,
            now: Instant.origin.advanced(by: .seconds(seconds)))
    }

    @Test mutating func `an invitation admits one node, and a taken name does not use it up`()
        throws
    {
        let refusals = [
            try refusal(of: "old"), try refusal(of: "new", after: 59), try refusal(of: "third"),
        ]
        #expect(refusals[0]?.contains("--name") == true)
        #expect(refusals[1] == nil)
        #expect(refusals[2]?.contains("used by new") == true)
    }

    @Test mutating func `an invitation ends with its time and with the cluster's key`() throws {
        let late = try refusal(of: "new", after: 60)
        #expect(late?.contains("expired") == true)
        let rotated = try refusal(of: "new", keys: Keyring(primary: try #require(Key.generate())))
        #expect(rotated?.contains("key has changed") == true)
    }

    @Test mutating func `the secret alone does not open a recorded answer`() throws {
        let exchange = GuestExchange(secret: secret)
        var grant = InvitationGrant(keyring: keyring)
        (grant.options, grant.members, grant.configured) = (
            ["a": "1", "b": "2"], ["h:1"], ["auth"]
        )
        let request = book.request(in: exchange.request(as: "new", mode: "server"))
        let packet = try #require(request?.packet(with: .granted(grant)))
        #expect(exchange.answer(in: packet) == .granted(grant))
        #expect(GuestExchange(secret: secret).answer(in: packet) == nil)
    }

    @Test mutating func `changed and cut requests get no answer, and replays only a few`() {
        let packet = GuestExchange(secret: secret).request(as: "new", mode: "server")
        for index in packet.indices {
            var changed = packet
            changed[index] ^= 1
            let request = book.request(in: changed) ?? book.request(in: Array(packet[..<index]))
            #expect(request == nil)
        }
        let answered = (0..<100).count { _ in book.request(in: packet) != nil }
        #expect(answered == InvitationBook.requestsMax)
    }

    @Test mutating func `a full book replaces only closed invitations`() {
        let issued = (0..<200).count { _ in
            book.issue(secret, for: .seconds(60), under: keyring, now: .origin)
        }
        #expect(issued == InvitationBook.entriesMax - 1)
        let later = Instant.origin.advanced(by: .seconds(60))
        let isIssued = book.issue(secret, for: .seconds(1), under: keyring, now: later)
        #expect(isIssued)
    }
}
