import Glibc
import Platform
import Testing

@testable import Store

/// Limits and users belong to a whole process, so the tests that change them run in a child.
@Suite struct FailedWriteTests {
    @Test(arguments: [false, true])
    func `a full disk undoes only the writes that fail`(isRepaired: Bool) async {
        await #expect(processExitsWith: .success) { [isRepaired = isRepaired as Bool] in
            signal(SIGXFSZ, SIG_IGN)
            let resource = __rlimit_resource_t(RLIMIT_FSIZE.rawValue)
            var limit = rlimit()
            getrlimit(resource, &limit)
            var low = rlimit(rlim_cur: 1_000, rlim_max: limit.rlim_max)
            let disk = try Disk()
            try disk.run(isKilled: true) { session in
                try session.store(.init(records: [(5, [5])]))
                setrlimit(resource, &low)
                let problems = [session.problem(of: .rooms(0..<1)), session.problem(of: .sample)]
                setrlimit(resource, &limit)
                #expect(problems == [.full, .full])
                if isRepaired { try session.store(.sample) }
            }
            #expect(try disk.run() == (isRepaired ? .sample : .init(records: [5: [5]])))
            #expect(!disk.names.contains("rooms.db.old"))
        }
    }

    @Test func `a read-only folder opens empty, and is used once it is writable`() async {
        await #expect(processExitsWith: .success) {
            try #require(getuid() != 0 || setuid(65_534) == 0, "root can write to every folder")
            let disk = try Disk()
            chmod(disk.path, 0o500)
            let contents = try disk.run { session in
                #expect(session.problem(of: .sample) == .readOnly)
                chmod(disk.path, 0o700)
                try session.store(.sample)
            }
            #expect(try contents == .init() && disk.run() == .sample)
            chmod(disk.file, 0o400)
            #expect(throws: StoreProblem.readOnly) { try disk.run() }
            chmod(disk.file, 0o600)
            #expect(try disk.run() == .sample)
        }
    }

    enum Accident: CaseIterable { case deleted, logDeleted, overwritten, folderReplaced }

    @Test(arguments: Accident.allCases)
    func `a write notices what happened to the file`(accident: Accident) throws {
        let disk = try Disk()
        try disk.run { try $0.store(.rooms(5..<9)) }
        try disk.run(isKilled: true) { session in
            disk.awaitNewFileTimes()
            switch accident {
            case .deleted: unlink(disk.file)
            case .logDeleted: unlink(disk.file + "-wal")
            case .overwritten: try Disk.copy(["rooms.db"], from: disk.path, to: disk.path)
            case .folderReplaced: rename(disk.path, disk.backup)
            }
            #expect(session.problem(of: .rooms(0..<1)) == .removed)
            #expect(
                (access(disk.file, F_OK) == 0 || access(disk.backup + "/rooms.db", F_OK) == 0)
                    == (accident != .deleted))
            try Folder.make(disk.path)
            try session.store(.sample)
        }
        #expect(try disk.run() == .sample)
    }
}
