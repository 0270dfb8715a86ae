import Core
import FaultInjection
import StoreMessages
import TestSupport
import Testing

@testable import StoreSQLite

@Suite struct ResultsFileTests {
    private let name = FormerFiles.resultsName
    private let folder: FormerFolder

    init() throws {
        folder = try FormerFolder(with: [name], from: Checkout.fixtures + "/Formats/0.3.0")
    }

    private func read() throws(StoreProblem) -> (entries: [StoredEntry], loss: StoreProblem?) {
        var entries: [StoredEntry] = []
        let loss = try ResultsFile(folder.files)?.read { row in
            if case .entry(_, let stored?) = row { entries.append(stored) }
        }
        return (entries, loss)
    }

    @Test func `the file of release 0_3_0 is read, and stays as it is`() throws {
        let before = try folder.bytes(of: name)
        let (stored, loss) = try read()
        let entries = stored.map(\.entry)
        #expect(loss == nil && entries.map(\.event) == [nil, .matchEnded, .alarm, .matchEnded])
        #expect(entries.map(\.isDelivered) == [false, true, true, false])
        #expect(stored.map(\.stage) == [.order, .settled, .settled, .scheduled])
        let result = entries[1]
        #expect(result.webhookID == "msg_cadfe95eb22b77428e3c3ccc620254ed")
        #expect(result.room == RoomID("A6B16T") && result.ref == Array(#"{"stake":50}"#.utf8))
        #expect(
            result.fingerprint == 7_310_978_973_383_566_417 && result.digest == entries[0].digest)
        let start =
            #"{"type":"match.ended","timestamp":"2026-12-26T19:54:04Z","data":{"id":"sent","#
        #expect(result.body.starts(with: start.utf8))
        #expect(try folder.bytes(of: name) == before)
    }

    @Test func `an undelivered result without a next attempt was given up`() throws {
        try folder.edit(name, "UPDATE entries SET due = NULL")
        #expect(try read().entries.filter(\.isGivenUp).map(\.entry.key) == ["due"])
    }

    @Test func `a changed row is left out alone`() throws {
        try folder.edit(name, "UPDATE entries SET data = x'7b7d' WHERE key = 'sent'")
        let (entries, loss) = try read()
        #expect(
            loss == .damaged && entries.count == 3 && !entries.contains { $0.entry.key == "sent" })
    }

    @Test func `a file of release 0_4_0 has a checksum of the other fields`() throws {
        try folder.edit(
            name,
            "ALTER TABLE entries ADD fields_checksum INTEGER; UPDATE entries SET fields_checksum = 1 WHERE key = 'due'"
        )
        let (entries, loss) = try read()
        #expect(loss == .damaged && entries.count == 3)
    }

    @Test func `a flipped bit changes no result's data`() throws {
        let whole = try read().entries.map(\.entry.data)
        let bytes = try folder.bytes(of: name)
        var random = SplitMix64(seed: TestSeed.value)
        for _ in 0..<50 {
            var damaged = bytes
            damaged[.random(in: bytes.indices, using: &random)] ^=
                1 << UInt8.random(in: 0..<8, using: &random)
            try folder.put(damaged, as: name)
            guard let (entries, loss) = try? read() else { continue }
            #expect(entries.allSatisfy { whole.contains($0.entry.data) }, "SEED=\(TestSeed.value)")
            #expect(entries.count == whole.count || loss != nil, "SEED=\(TestSeed.value)")
        }
    }

    @Test func `a file of a newer format is not read`() throws {
        try folder.edit(name, "PRAGMA user_version = 2")
        #expect(throws: StoreProblem.newer) { try read() }
    }

    @Test func `a file is kept under another name`() throws {
        let before = try folder.bytes(of: name)
        try folder.files.putResultsAside()
        #expect(try !folder.files.exist && folder.bytes(of: name + ".old") == before)
        #expect(try read().entries.isEmpty)
    }
}
