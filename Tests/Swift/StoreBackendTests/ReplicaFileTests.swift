import Glibc
import Keys
import Platform
import StoreSQLite
import TestSupport
import Testing

@testable import StoreMessages

@Suite struct ReplicaFileTests {
    private let disk: Disk

    init() throws {
        disk = try Disk()
        try disk.fill()
    }

    /// `Disk.fill` wrote it. A new format gets a new file.
    @Test func `the golden file of format 1 is read and continued`() throws {
        let usage = try disk.open().usage()
        try disk.put(File.read(Checkout.fixtures + "/Formats/store-1.db", bytesMax: 1 << 20))
        try disk.put([], CommitCounter.ending)
        let file = disk.open()
        #expect(try file.state() == DiskState(position: .at(2)))
        #expect(try file.all == StoreRow.sample)
        #expect(try file.usage() == usage)
        try file.append([.room(1)])
        #expect(
            try file.batches(after: .at(1), bytesMax: .max)?.flatMap(\.rows) == StoreRow.sample[
                2...] + [.room(1)])
    }

    @Test func `the golden file of format 2 has its users and revocations`() throws {
        let path = Checkout.fixtures + "/Formats/store-2.db"
        let revocation = Revocation(user: 9, time: 1, storedAt: 1)
        let rows = [result("x", at: 9, of: "ann"), .revocation(revocation)]
        var file = disk.open()
        try file.append(rows)
        let expected = try file.all
        file.close()
        try disk.put(File.read(path, bytesMax: 1 << 20))
        try disk.put([], CommitCounter.ending)
        file = disk.open()
        #expect(try file.all == expected && rows.allSatisfy(expected.contains))
        let found = try file.events(
            of: SiteEntry.hash(ofUser: "ann"), after: .init(time: 0), resultsOnly: true, limit: 3)
        #expect(found.map(\.entry.key) == ["x"])
    }

    private func result(_ key: String, at time: UInt64, of user: String) -> StoreRow {
        let data =
            #"{"ref":{"user":"ref"},"seats":[{"user":"\#(user)"},{"replaced_by":{"user":"late"}}]}"#
        let entry = SiteEntry(
            key: key, event: .matchEnded, webhookID: key, room: nil, digest: 1, fingerprint: 1,
            time: time,
            ref: [], data: Array(data.utf8))
        return .entry(key, StoredEntry(entry, storedAt: 1, due: nil))
    }

    @Test(arguments: [1, 2])
    func `the results of a user are found in order, also in a file of an earlier format`(
        format: Int
    ) throws {
        var file = disk.open()
        let others = (0..<2_500).map { result("o\($0)", at: 6, of: "u\($0)") }
        try file.append([result("x", at: 9, of: "ann"), result("y", at: 7, of: "ann")] + others)
        try file.append([
            result("z", at: 5, of: "ann"), result("y", at: 7, of: "bob"), .entry("o1", nil),
        ])
        if format == 1 {
            file.close()
            try disk.edit(
                "DROP TABLE bases; DROP TABLE users; DROP TABLE revocations; PRAGMA user_version = 1"
            )
            file = disk.open()
        }
        func keys(of user: String, after time: UInt64 = 0) throws -> [String] {
            try file.events(
                of: SiteEntry.hash(ofUser: user), after: .init(time: time), resultsOnly: true,
                limit: 3
            ).map(
                \.entry.key)
        }
        #expect(
            try [keys(of: "ann"), keys(of: "ann", after: 6), keys(of: "bob")] == [
                ["z", "x"], ["x"], ["y"],
            ])
        #expect(
            try keys(of: "u1").isEmpty && keys(of: "ref").isEmpty
                && keys(of: "late") == ["z", "o0", "o10"])
    }

    @Test func `the pages of a user's results follow the changes between them`() throws {
        let file = disk.open()
        try file.append((1...6).map { result("r\($0)", at: $0, of: "ann") })
        func page(after time: UInt64) throws -> [String] {
            try file.events(
                of: SiteEntry.hash(ofUser: "ann"), after: .init(time: time, key: "r\(time)"),
                resultsOnly: true, limit: 2
            ).map(\.entry.key)
        }
        #expect(try page(after: 0) == ["r1", "r2"])
        try file.append([result("r3", at: 3, of: "bob"), .entry("r4", nil)])
        #expect(try page(after: 2) == ["r5", "r6"])
        try file.append([result("r7", at: 7, of: "ann")])
        #expect(try page(after: 6) == ["r7"])
    }

    @Test func `revocations are read in the order of their time, and go with a resync`() throws {
        let file = disk.open()
        let stored = [
            Revocation(user: 9, time: 1, storedAt: 1), Revocation(user: 3, time: 2, storedAt: 2),
        ]
        try file.append(stored.map { .revocation($0) })
        #expect(try file.revocations(after: stored[0], limit: 9) == [stored[1]])
        let rows = try file.all
        #expect(stored.allSatisfy { rows.contains(.revocation($0)) })
        #expect(rows.map(\.key) == rows.map(\.key).sorted())
    }

    @Test func `lists leave orders and pruned results out`() throws {
        let (file, start) = (disk.open(), EventPosition(time: 0))
        #expect(try file.results(after: start, limit: 9).map(\.key) == ["c", "b"])
        #expect(try file.results(after: .init(time: 2, key: "c"), limit: 9).map(\.key) == ["b"])
        #expect(
            try file.events(after: start, undeliveredOnly: false, limit: 2).map(\.key) == [
                "c", "b",
            ])
        #expect(
            try file.events(after: start, undeliveredOnly: true, limit: 9).map(\.key) == [
                "b", "/e",
            ])
        #expect(try file.backlog() == .init(count: 2, oldest: 3, isRetried: true))
        let minutes = "SELECT time / 60, count(*) FROM entries WHERE event IS NOT NULL GROUP BY 1"
        #expect(try file.read(minutes, []) { $0.integer(1) } == [3])
    }

    @Test(.tier(.check))
    func `results that are pruned by the usage fit into the size`() throws {
        let file = disk.open(sizeMax: 4 << 20)
        for round: Int64 in 0..<150 {
            var rows = (0..<20).map {
                StoreRow.entry("\($0)-\(round)", .settled, at: round, bytes: 2_000)
            }
            if try file.usage().excessBytes > 0 {
                rows += try file.oldest(.settled, before: .never, limit: 30).map {
                    .entry($0.entry.key, .pruned)
                }
            }
            try file.append(rows)
            file.maintain()
        }
        #expect((2_900 << 10...4 << 20).contains(file.bytes))
    }

    @Test func `a second process waits for the first, and leaves its draft alone`() throws {
        let (first, second) = (disk.open(), disk.open())
        try first.writeDraft([], begins: true)
        #expect(throws: failure(.locked)) { try second.state() }
        try first.installDraft(at: .at(5))
        first.close()
        first.maintain()
        #expect(try second.state() == DiskState(position: .at(5)))
    }

    // MARK: Keys

    @Test(arguments: [false, true]) func `a new primary key seals the rooms and the log`(
        isOpen: Bool
    ) throws {
        let file = disk.open()
        if isOpen { try file.open() }
        file.use(Keyring(primary: Disk.otherKey, accepted: isOpen ? [] : [Disk.key]))
        try file.open()
        file.maintain()
        file.close()
        #expect(try !disk.bytes().contains(Array("RRRRRRRR".utf8)))
        #expect(throws: StoreProblem.otherKey) { try disk.open().open() }
        #expect(try disk.open(Disk.otherKey).all == StoreRow.sample)
        #expect(try disk.open(Disk.otherKey).logged(after: 1) == [2])
    }

    @Test(arguments: [false, true]) func `a missing key changes nothing`(isDamaged: Bool) throws {
        if isDamaged { try disk.edit("DELETE FROM summary") }
        let (before, file) = (try disk.bytes(), disk.open(Disk.otherKey))
        #expect(throws: failure(.otherKey)) { try file.append([]) }
        #expect(throws: failure(.otherKey)) { try file.resync([], at: .at(9)) }
        file.maintain()
        file.close()
        #expect(try disk.bytes() == before && disk.others.isEmpty)
        file.use(Keyring(primary: Disk.otherKey, accepted: [Disk.key]))
        #expect(try file.all == StoreRow.sample)
    }

    @Test func `entries outlive a lost key`() throws {
        let file = disk.open(Disk.otherKey)
        #expect(try file.results(after: .init(time: 0), limit: 9).count == 2)
        try file.discardRooms(because: "")
        #expect(try file.state().isDamaged && disk.others == ["store.db.old"])
        try file.append([])
        file.close()
        // A file without rooms needs no particular key.
        try disk.open().append(Array(StoreRow.sample[1...2]))
        #expect(try disk.open().all == StoreRow.sample)
    }

    @Test func `a copy of the files is recognised until it is accepted`() throws {
        let copy = try Disk()
        try copy.put(disk.bytes())
        // Two files that are made within one tick of the kernel have the same time of birth.
        try copy.put(Array(disk.bytes("-lock").dropLast()), "-lock")
        try copy.open().open()
        #expect(copy.open().isCopy && !disk.open().isCopy)
        copy.open().acceptCopy()
        #expect(try copy.open().all == StoreRow.sample && !copy.open().isCopy)
    }

    @Test func `an event from the future ages by the clock of the store`() throws {
        guard case .entry(let key, var stored?) = StoreRow.entry("f", .scheduled) else { return }
        var header = StoreHeader()
        (stored.entry.time, header.time) = (1 << 36, 600_000)
        let file = disk.open()
        try file.resync([.header(header), .entry(key, stored)], at: .at(9))
        #expect(try file.backlog()?.ageSeconds ?? 0 >= 600)
    }

    // MARK: Another cluster

    private func exportedKeys() throws -> [String] {
        var keys: [String] = []
        for path in try ForeignFile.paths(in: disk.folder) {
            try ForeignFile.read(path) { if case .entry(let key, _) = $0 { keys.append(key) } }
            try DatabaseFiles(path: path).putAside()
        }
        return keys
    }

    @Test(arguments: [false, true]) func `the entries of another cluster are exported once`(
        isResynced: Bool
    ) throws {
        let file = disk.open()
        #expect(try file.retire(unlessOf: 1 << 63) && disk.others.isEmpty)
        if isResynced { try file.resync([], at: .at(9, lineage: .max)) }
        #expect(try file.retire(unlessOf: .max))
        #expect(try file.all.count == 1 && file.loss != nil)
        #expect(try exportedKeys() == ["/e", "a", "b", "c", "d"])
        #expect(try exportedKeys() == [] && disk.others == ["store.db.foreign.old"])
    }

    @Test(arguments: [UInt64.max, 1 << 63])
    func `a founder keeps the entries of another cluster, but not outdated ones of its own`(
        lineage: UInt64
    ) throws {
        let (file, isForeign) = (disk.open(), lineage == .max)
        let start = StorePosition(lineage: lineage, view: 9, number: 0, stamp: 0)
        try file.resync([], at: start)
        #expect(try file.all.dropFirst() == StoreRow.sample.suffix(isForeign ? 5 : 0))
        #expect(try (file.state().position != start) == isForeign)
    }

    // MARK: Resyncs

    @Test func `only the latest outdated file is kept, and no empty one`() throws {
        let empty = try Disk()
        try empty.open().resync([], at: .at(1))
        #expect(empty.others.isEmpty)
        for number: UInt64 in 3...5 { try disk.open().resync(StoreRow.sample, at: .at(number)) }
        #expect(disk.others == ["store.db.replaced"])
    }

    @Test(arguments: [StorePosition.at(1), .at(9, view: 2), .at(9, lineage: 1 << 63 + 1)])
    func `a file that may have other commits is kept for good`(position: StorePosition) throws {
        for _ in 1...3 { try disk.open().resync(StoreRow.sample.suffix(5), at: position) }
        let copy = try Disk()
        try copy.put(disk.bytes(".old"))
        #expect(try copy.open().all == StoreRow.sample)
    }

    @Test(arguments: 0...4) func `a crash after any rename of an install leaves one whole file`(
        steps: Int
    ) throws {
        let source = try Disk()
        try source.open().resync([.room(5)], at: .at(9))
        try disk.put(source.bytes(), ".new")
        let renames = [
            (".new", ".ready"), ("", ".replaced"), ("-commit", ".replaced-commit"), (".ready", ""),
        ]
        for (old, new) in renames.prefix(steps) { rename(disk.path + old, disk.path + new) }
        let file = disk.open()
        #expect(try file.state() == DiskState(position: .at(steps == 0 ? 2 : 9)))
        #expect(try file.roomCodes().map(\.number) == (steps == 0 ? [0, 9] : [5]))
        #expect(disk.others.count == min(steps, 1))
    }
}
