import Glibc
import Platform
import Testing

@testable import Gossip
@testable import Store

@Suite struct UnusableFileTests {
    let disk: Disk

    init() throws {
        disk = try Disk()
        try InstanceFile.save(1, in: disk.path)
        try disk.fill()
    }

    @Test(arguments: [0, 100, 4_096, 12_288, -1])
    func `a truncated file is damaged`(bytes: Int) throws {
        let content = try File.read(disk.file, bytesMax: 1 << 20)
        try AtomicFile.put(
            Array(content.prefix(bytes < 0 ? content.count - 2_048 : bytes)), in: disk.file)
        let contents = try disk.run { try $0.store(.sample) }
        #expect(contents.loss == .damaged && disk.names.contains("rooms.db.old"))
        #expect(contents.records.allSatisfy { SealedStore.Contents.sample.records[$0] == $1 })
        #expect(try disk.run() == .sample)
    }

    @Test(arguments: [
        "UPDATE records SET value = zeroblob(length(value)) WHERE key = 1",
        "UPDATE records SET value = x'00' WHERE key = 1",
        "UPDATE records SET key = 2 WHERE key = 1", "DELETE FROM records WHERE key = 1",
        "DELETE FROM records WHERE key = -1", "DELETE FROM records WHERE key = -2",
    ])
    func `a changed or missing row costs only that row`(statement: String) throws {
        try disk.edit(statement)
        var kept = SealedStore.Contents.sample
        if statement.hasSuffix(" 1") { kept.records[1] = nil }
        if statement.hasSuffix("-1") { kept.header = nil }
        try disk.expectDiscarded(.damaged, kept: kept)
    }

    @Test func `a damaged page costs only its rooms`() throws {
        try disk.run { try $0.store(.rooms(10..<200)) }
        var bytes = try File.read(disk.file, bytesMax: 1 << 20)
        for page in [20, 40] { bytes[page * 4_096] ^= 1 }
        try AtomicFile.put(bytes, in: disk.file)
        let contents = try disk.run()
        #expect(contents.loss == .damaged && contents.records.count == 193 - 2 * 3)
    }

    @Test(arguments: [0, 1, 2])
    func `a replacement that a crash has interrupted is finished`(renamed: Int) throws {
        try Disk.copy(["rooms.db"], from: disk.path, to: disk.backup)
        rename(disk.backup + "/rooms.db", disk.file + ".ready")
        for ending in ["", "-wal"] { try AtomicFile.put([1], in: disk.file + ending) }
        for ending in ["", "-wal"].prefix(renamed) {
            rename(disk.file + ending, disk.file + ".old" + ending)
        }
        #expect(try disk.run() == .sample && disk.names.contains("rooms.db.old"))
    }

    @Test(arguments: [
        ("PRAGMA user_version = 2", StoreProblem.newer), ("DROP TABLE records", .otherSchema),
    ])
    func `a newer or edited file stays as it is`(statement: String, problem: StoreProblem) throws {
        try disk.edit(statement)
        let bytes = try File.read(disk.file, bytesMax: 1 << 20)
        #expect(throws: problem) { try disk.run() }
        #expect(try File.read(disk.file, bytesMax: 1 << 20) == bytes)
    }

    @Test func `each foreign file is put aside unchanged`() throws {
        try disk.edit("PRAGMA application_id = 7")
        let files = [try File.read(disk.file, bytesMax: 1 << 20), Array("no database".utf8)]
        for bytes in files {
            try AtomicFile.put(bytes, in: disk.file)
            try disk.expectDiscarded(.foreign)
        }
        #expect(
            try [".old", ".old.2"].map { try File.read(disk.file + $0, bytesMax: 1 << 20) } == files
        )
    }

    @Test func `a folder in place of the file is foreign`() throws {
        unlink(disk.file)
        try Folder.make(disk.file)
        try disk.expectDiscarded(.foreign)
    }

    @Test func `another cluster's key opens nothing, and replaces only a file without rooms`()
        throws
    {
        #expect(throws: StoreProblem.otherKey) { try disk.run(Keyring(primary: Disk.otherKey)) }
        #expect(try disk.run { try $0.store(.init(replacesAll: true)) } == .sample)
        try disk.expectDiscarded(.otherKey, keyring: Keyring(primary: Disk.otherKey))
    }

    enum Restore: CaseIterable { case file, overFolder, intoEmptyFolder }

    @Test(arguments: Restore.allCases, [false, true])
    func `a restored backup is a copy`(restore: Restore, ofRunningNode: Bool) throws {
        if !ofRunningNode { try Disk.copy(from: disk.path, to: disk.backup) }
        try disk.run { _ in
            if ofRunningNode { try Disk.copy(from: disk.path, to: disk.backup) }
        }
        disk.awaitNewFileTimes()
        if restore == .intoEmptyFolder { Disk.empty(disk.path) }
        try Disk.copy(restore == .file ? ["rooms.db"] : nil, from: disk.backup, to: disk.path)
        try disk.expectDiscarded(.copy)
    }

    @Test func `a backup of the run that was killed is a copy too`() throws {
        try disk.run(isKilled: true, markerAgeMax: .zero) {
            try Disk.copy(from: disk.path, to: disk.backup)
            try $0.store(.rooms(0..<1))
        }
        disk.awaitNewFileTimes()
        try Disk.copy(from: disk.backup, to: disk.path)
        try disk.expectDiscarded(.copy)
    }

    @Test func `an older file under the log of a killed node is not loaded`() throws {
        try disk.run { try $0.store(.rooms(10..<100)) }
        try Disk.copy(["rooms.db"], from: disk.path, to: disk.backup)
        try disk.run { try $0.store(.rooms(50..<51)) }
        try disk.run(isKilled: true)
        try Disk.copy(from: disk.backup, to: disk.path)
        try disk.expectDiscarded(.copy)
    }

    @Test func `an operator can move the folder, once`() throws {
        try Disk.copy(from: disk.path, to: disk.backup)
        for isMoved in [true, false] {
            disk.awaitNewFileTimes()
            if isMoved { Disk.empty(disk.path) }
            try Disk.copy(from: disk.backup, to: disk.path)
            guard isMoved else { return try disk.expectDiscarded(.copy) }
            try PrivateFile.create(disk.path + "/rooms.moved", [])
            #expect(try disk.run(isKilled: true) == .sample)
            #expect(try disk.run() == .sample)
        }
    }

    @Test func `new permissions and times don't make a copy`() throws {
        disk.awaitNewFileTimes()
        for name in disk.names {
            #expect(chmod("\(disk.path)/\(name)", 0o660) == 0)
            #expect(utimes("\(disk.path)/\(name)", nil) == 0)
        }
        #expect(try disk.run() == .sample)
    }

    @Test func `a run of release 0.2.0 outdates the file, but a start that fails does not`() throws
    {
        for instance: UInt64 in 2...3 {
            try StateDirectory(path: disk.path).save(instance: instance)
        }
        #expect(try disk.run() == .sample)
        try AtomicFile.rewrite(Array("4\n".utf8), to: disk.path + "/instance")
        try StateDirectory(path: disk.path).save(instance: 5)
        try disk.expectDiscarded(.outdated)
    }
}
