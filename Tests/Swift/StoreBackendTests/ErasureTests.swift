import Core
import Platform
import StoreMessages
import StoreSQLite
import SystemPackage
import TestSupport
import Testing

@Suite struct ErasureTests {
    private let disk: Disk

    init() throws { disk = try Disk() }

    private func result(_ number: Int, isErased: Bool = false) -> StoreRow {
        let user = isErased ? "null" : #""user-\#(number % 2)""#
        let padding = String(
            repeating: ".", count: number * 7_919 % 500 + (number % 9 == 0 ? 2_000 : 0))
        let entry = SiteEntry(
            key: "m\(number)", event: .matchEnded, webhookID: "", room: nil, digest: 1,
            fingerprint: 1,
            time: 1, ref: [], data: Array(#"{"seats":[{"user":\#(user)}],"x":"\#(padding)"}"#.utf8))
        return .entry(entry.key, StoredEntry(entry, storedAt: 1, due: nil))
    }

    /// The files that have the odd user.
    private func traces() throws -> [String] {
        try disk.names.filter { name in
            try File.read("\(disk.folder)/\(name)", bytesMax: 64 << 20).firstRange(
                of: Array("user-1".utf8)) != nil
        }
    }

    private let erasure = StoreRow.revocation(.erasureRecord)

    /// With so many rows, SQLite leaves copies of some in the middle of pages.
    @Test(.tier(.check)) func `no page keeps a row that was moved before it was erased`() throws {
        let file = disk.open()
        var random = SplitMix64(seed: 4)
        let numbers = 0..<6_000
        let rows = numbers.flatMap {
            [result($0), result(max(0, $0 - .random(in: 0..<20, using: &random)))]
        }
        try file.append(rows, keepsLog: false)
        let odd = numbers.filter { $0 % 2 == 1 }.shuffled(using: &random)
        try file.append(odd.map { result($0, isErased: true) } + [erasure], keepsLog: false)
        #expect(try traces() == [])
        file.close()
        #expect(try Database(path: disk.path).isIntact())
    }

    @Test func `an erasure leaves no earlier row, batch or file`() throws {
        let file = disk.open(sizeMax: 1 << 20)
        try file.append((0..<40).map { result($0) })
        try file.resync((0..<40).map { result($0) }, at: .at(2))
        try file.append((0..<40).map { result($0) })
        try file.append((0..<20).map { result(2 * $0 + 1, isErased: true) })
        #expect(try traces().contains("store.db.replaced") && file.logged(after: 2) == [3, 4])
        try file.append([erasure])
        #expect(try traces() == [] && disk.others == [])
        #expect(try file.logged(after: 3) == nil && file.logged(after: 4) == [5])
    }

    @Test func `an erasure leaves no earlier record of a room as its base`() throws {
        let file = disk.open()
        try file.append([.room(1, bytes: 900)])
        try file.append([.room(1, bytes: 800), erasure])
        let lengths = try file.read("SELECT length(value) FROM rooms", []) { $0.integer(0) }
        #expect(lengths.count == 1 && lengths[0] < 900)
        #expect(try file.all.contains(.room(1, bytes: 800)))
    }

    @Test func `a resync keeps no file that lacks an erasure`() throws {
        let file = disk.open()
        try file.append([result(1)])
        try file.resync([erasure, result(1, isErased: true)], at: .at(5))
        #expect(try traces() == [] && disk.others == [])
    }

    @Test func `what an earlier release has deleted is gone after the next start`() throws {
        try disk.fill()
        try disk.edit(
            """
            PRAGMA secure_delete = OFF; DELETE FROM summary WHERE id = 2;
            INSERT INTO spare VALUES (9, printf('%.9000c', 'x') || 'user-1'); DELETE FROM spare WHERE id = 9
            """)
        #expect(try traces() == ["store.db"])
        #expect(try disk.open().all == StoreRow.sample && traces() == [])
    }

    @Test(.tier(.check)) func `a large file is not rewritten at a start`() throws {
        try disk.fill()
        try disk.edit(
            """
            DELETE FROM summary WHERE id = 2;
            INSERT INTO spare VALUES (9, zeroblob(130 << 20)); DELETE FROM spare WHERE id = 9
            """)
        #expect(try disk.open().all == StoreRow.sample)
        let file = try FileDescriptor.open("\(disk.folder)/store.db", .readOnly)
        #expect(try file.closeAfter { try file.seek(offset: 0, from: .end) } > 128 << 20)
    }

    @Test func `a former replica deletes its file only if that lacks the erasure`() throws {
        let file = disk.open()
        try file.append([result(1), erasure])
        let later = Revocation(user: 0, time: 0, storedAt: 5)
        try file.discard(ifBefore: .erasureRecord, lineage: 1 << 63, view: 4)
        try file.discard(ifBefore: later, lineage: 1 << 63, view: 3)
        try file.discard(ifBefore: later, lineage: .max, view: 4)
        #expect(try file.state().position == .at(1))
        try file.discard(ifBefore: later, lineage: 1 << 63, view: 4)
        #expect(try traces() == [] && file.state() == DiskState())
    }
}
