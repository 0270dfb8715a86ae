import Testing

@testable import Gossip
@testable import Keys

/// Tests of the part of a removed key that is kept to open seat tokens.
@Suite struct RetiredKeyTests {
    private let keys = (0..<40).map { Key(bytes: [UInt8](repeating: $0 + 1, count: 32))! }
    private let now: UInt64 = 1_700_000_000

    @Test func `a removed key still opens seat tokens, for as long as one lives`() throws {
        var ring = Keyring(primary: keys[0], accepted: [keys[1]], generation: 1)
        let part = try #require(keys[1].seatKey)
        try ring.retire(keys[1].id, wallClock: now)
        #expect(ring.keys == [keys[0]] && ring.key(keys[1].id) == nil)
        #expect(ring.seatKeys == [try #require(keys[0].seatKey), part])
        ring.dropExpired(wallClock: now + RetiredKey.lifetimeSeconds - 1)
        #expect(ring.isRetired(keys[1].id))
        ring.dropExpired(wallClock: now + RetiredKey.lifetimeSeconds)
        #expect(ring.retired.isEmpty)
    }

    @Test func `a revoked key opens nothing, and no member brings it back`() throws {
        var ring = Keyring(primary: keys[0], accepted: [keys[1], keys[2]], generation: 1)
        var other = ring
        try other.retire(keys[1].id, wallClock: now)
        ring.revoke(keys[1].id, wallClock: now)
        #expect(ring.keys == [keys[0], keys[2]])
        #expect(ring.seatKeys?.count == 2)
        ring.merge(other.retiredForOthers(wallClock: now), wallClock: now)
        #expect(!ring.isRetired(keys[1].id))
        #expect(throws: Keyring.Refusal.revoked) { try ring.install(keys[1]) }
        other.merge(ring.retiredForOthers(wallClock: now), wallClock: now)
        #expect(other.isRevoked(keys[1].id) && !other.isRetired(keys[1].id))
        ring.revoke(keys[0].id, wallClock: now)
        #expect(ring.primary == keys[0] && !ring.isRevoked(keys[0].id))
    }

    @Test func `a member that lacks a key receives only the part that opens seat tokens`() throws {
        let ring = Keyring(primary: keys[0], accepted: [keys[1]], generation: 1)
        var newcomer = Keyring(primary: keys[0])
        newcomer.merge(ring.retiredForOthers(wallClock: now), wallClock: now)
        #expect(newcomer.keys == [keys[0]] && newcomer.seatKeys == ring.seatKeys)
        let first = newcomer
        newcomer.merge(ring.retiredForOthers(wallClock: now + 60), wallClock: now + 60)
        #expect(newcomer == first, "what is known is not prolonged")
        // The key itself replaces the part that was kept.
        #expect(try newcomer.install(keys[1]))
        #expect(newcomer.retired.isEmpty)
    }

    @Test func `a key file holds removed keys in comments, which version 0.1 skips`() throws {
        var ring = Keyring(primary: keys[0], accepted: [keys[1], keys[2]], generation: 3)
        try ring.retire(keys[1].id, wallClock: now)
        ring.revoke(keys[2].id, wallClock: now)
        #expect(try Keyring(file: ring.fileText) == ring)
        let lines = ring.fileText.split(separator: "\n")
        #expect(lines.filter { !$0.hasPrefix("#") } == [keys[0].base64[...]])
        // Version 0.1 parses comments of three words, so only the generation may have three.
        #expect(lines.filter { $0.split(separator: " ").count == 3 } == ["# generation 3"])
        #expect(!ring.fileText.contains(keys[1].base64) && !ring.fileText.contains(keys[2].base64))
        let remarks = "# retired in May\n# retired 12 34 no-key\n# revoked x 1\n\(keys[0].base64)\n"
        #expect(try Keyring(file: remarks) == Keyring(primary: keys[0]))
    }

    @Test func `the oldest of many removed keys goes first`() throws {
        var ring = Keyring(primary: keys[0])
        for key in keys.dropFirst() {
            _ = try ring.install(key)
            try ring.retire(key.id, wallClock: now)
        }
        #expect(ring.retired.map(\.id) == keys.suffix(Keyring.retiredMax).map(\.id))
    }

    @Test func `a message of removed keys comes back as it was sent, and damage is refused`() throws
    {
        var ring = Keyring(primary: keys[0], accepted: [keys[1], keys[2]], generation: 3)
        ring.revoke(keys[2].id, wallClock: now)
        let retired = ring.retiredForOthers(wallClock: now)
        let bytes = Envelope.retiredKeys(retired).bytes
        guard case .retiredKeys(retired) = Envelope(bytes) else {
            Issue.record("\(bytes.count) bytes are read as something else")
            return
        }
        for count in bytes.indices { #expect(Envelope(Array(bytes[..<count])) == nil) }
        #expect(Envelope(bytes + [0]) == nil)
    }
}
