import Glibc
import Testing

@testable import Admin

/// What becomes of an audit log whose file others move, delete or empty, as logrotate(8) does.
@Suite struct AuditDisplacementTests {
    private let folder = Result { try TemporaryFolder() }

    private func path() throws -> String { "\(try folder.get().path)/audit.log" }

    private func open(bytesMax: Int = 1 << 20, filesMax: Int = 64) throws -> AuditLog {
        try AuditLog(
            path: try path(), node: "s1", log: quiet, fileBytesMax: bytesMax, filesMax: filesMax)
    }

    private func record(_ count: Int, in log: AuditLog) async throws {
        for _ in 0..<count { try await log.record(AuditEvent("action")) }
    }

    /// What `hokmd audit verify` finds in the log and the files beside it.
    private func findings() throws -> [AuditVerifier.Finding] {
        let files = AuditFiles(try path())
        var verifier = AuditVerifier(key: try AuditKey(file: "\(files.path).key"))
        for file in files.rotated + [files.path] {
            verifier.read(try #require(AuditFiles.read(file)), file: "f")
        }
        verifier.finish(head: files.head, isWhole: true)
        return verifier.findings
    }

    private func copy(_ file: String, to other: String) throws {
        let bytes = try #require(AuditFiles.read(file))
        let stream = try #require(fopen(other, "w"))
        #expect(fwrite(bytes, 1, bytes.count, stream) == bytes.count)
        fclose(stream)
    }

    @Test func `files that were renamed in turn are one log`() async throws {
        let (log, path) = (try open(), try path())
        for round in 0..<4 {
            try await record(3, in: log)
            // As `create` does: the newest is FILE.1, and the next one is there already.
            for number in stride(from: round, to: 0, by: -1) {
                #expect(rename("\(path).\(number)", "\(path).\(number + 1)") == 0)
            }
            #expect(rename(path, "\(path).1") == 0)
            if round.isMultiple(of: 2) { try copy("/dev/null", to: path) }
            log.reopenIfNeeded()
        }
        await log.close()
        #expect(AuditFiles(path).rotated == (1...4).reversed().map { "\(path).\($0)" })
        #expect(try findings() == [])
        let text = try folder.get().read("audit.log")
        #expect(text.contains(#""event":"continued","after":"15","file":"moved""#), "\(text)")
    }

    @Test func `a log that was copied and emptied is one log`() async throws {
        let (log, path) = (try open(), try path())
        try await record(3, in: log)
        try copy(path, to: "\(path)-20261224")
        #expect(truncate(path, 0) == 0)
        try await record(3, in: log)
        #expect(try findings() == [])

        // This entry is written after the copy and before the cut.
        try copy(path, to: "\(path)-20261231")
        try await record(1, in: log)
        #expect(truncate(path, 0) == 0)
        try await record(1, in: log)
        await log.close()
        let found = try findings()
        #expect(found.first == .missing(from: 8, through: 8, file: "f", line: 1), "\(found)")
        #expect(found.last?.description.contains("was emptied (noticed") == true, "\(found)")
    }

    @Test func `a log that was deleted goes on, and says what is missing`() async throws {
        let (log, path) = (try open(), try path())
        try await record(3, in: log)
        #expect(unlink(path) == 0)
        log.reopenIfNeeded()
        try await record(1, in: log)
        await log.close()
        let found = try findings()
        #expect(found.count == 2, "\(found)")
        #expect(found.first == .missing(from: 1, through: 3, file: "f", line: 1))
        #expect(
            found.last?.description.hasPrefix(
                "the file with the entries up to 3 was deleted (noticed at 20")
                == true)
    }

    @Test func `where no file can be made entries are counted, and the metric says so`()
        async throws
    {
        let (log, path) = (try open(), try path())
        try await record(1, in: log)
        #expect(rename(path, "\(path).1") == 0)
        #expect(mkdir(path, 0o700) == 0)
        for _ in 0..<2 {
            await #expect(throws: AuditFault("\(path): is a directory")) {
                try await log.record(AuditEvent("lost"))
            }
        }
        #expect(log.fault == "\(path): is a directory")
        func metric(_ name: String) -> Double? {
            log.families().first { $0.name == name }?.samples.first?.value
        }
        #expect(metric("hokmd_audit_writable") == 0 && metric("hokmd_audit_lost_total") == 2)

        #expect(rmdir(path) == 0)
        log.reopenIfNeeded()
        try await record(1, in: log)
        #expect(metric("hokmd_audit_writable") == 1 && log.fault == nil)
        await log.close()
        let found = try findings()
        #expect(found.count == 1 && found.first?.isFault == false, "\(found)")
        #expect(found.first?.description.contains("kind lost, count 2") == true, "\(found)")
    }

    @Test func `a log that was moved with its head while the node was down goes on`() async throws {
        let path = try path()
        let first = try open()
        try await record(3, in: first)
        await first.close()
        #expect(rename(path, "\(path).1") == 0)
        let second = try open()
        try await record(1, in: second)
        #expect(rename("\(path).1", "\(path).2") == 0)
        #expect(rename(path, "\(path).1") == 0)
        #expect(rename("\(path).head", "\(path).head.1") == 0)
        try await record(1, in: second)
        await second.close()
        #expect(AuditFiles(path).head?.sequence == 6)
        #expect(try findings() == [])
    }

    @Test func `files that others numbered are neither overwritten nor taken away`() async throws {
        let path = try path()
        let log = try open(bytesMax: 700, filesMax: 1)
        try await record(3, in: log)
        #expect(AuditFiles(path).numbers == [])
        #expect(rename(path, "\(path).1") == 0)
        try copy("/dev/null", to: "\(path).7")
        try await record(20, in: log)
        await log.close()
        #expect(AuditFiles.read("\(path).7") == [])
        #expect(access("\(path).1", F_OK) == 0)
        #expect(AuditFiles(path).numbers.count == 1)
    }
}
