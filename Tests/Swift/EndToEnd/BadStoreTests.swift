import Glibc
import JSON
import Load
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of stores that a node cannot use.
    @Suite struct BadStores {
        private func run(_ script: String, in folder: String) async throws {
            let shell = try await ServerProcess.spawn(
                ["-ec", "cd \(folder); \(script)"], program: "/bin/sh")
            try #require(try await shell.ended() == .exit(0), "\(script)")
        }

        private func waitForAlarm(_ cause: String, at node: Node) async throws {
            try await poll(until: "an alarm with: \(cause)") {
                try await node.alarms.contains { $0.contains(cause) && $0.contains(node.name) }
            }
        }

        /// The second text is a shell command that spoils the files of the stopped node `a1`. `backup`
        /// is a copy of its directory from an earlier stop.
        @Test(arguments: [
            ("truncated or damaged", "truncate -s 5000 a1/store.db"),
            ("not a file of hokmd", "cp /bin/sh a1/store.db"),
            ("a restored backup", "rm -r a1; cp -a backup a1"),
        ])
        func `a bad store raises an alarm, and the node continues without its rooms`(
            cause: String, spoil: String
        ) async throws {
            try await withFleet { fleet in
                var node = try await fleet.start(.all)
                try await AdminPort.waitUntilReady(node)
                var party = Party(port: try #require(node.playersPort))
                let room = try await party.openRoom()
                try await fleet.stop([node])
                try await run("cp -a a1 backup", in: fleet.folder)
                node = try await fleet.restart(node)
                #expect(try await Party.watch(room, at: node)["type"] == "joined")
                try await fleet.stop([node])

                try await run(spoil, in: fleet.folder)
                node = try await fleet.restart(node)
                try await waitForAlarm(cause, at: node)
                if !spoil.contains("backup") {
                    // Only an operator may continue without the only disk's orders and results.
                    try await waitForAlarm("hokmd recover --lost", at: node)
                    let admin = try #require(node.address(of: "admin"))
                    let answer = try await hokmd(["recover", "--lost", "a1", "--admin", admin])
                    try #require(answer.ending == .exit(0), "\(answer)")
                }
                #expect(try await Party.watch(room, at: node)["code"] == "no_such_room")
                // The new store works.
                let clients = try await fleet.play(tables: 1)
                try await fleet.crash([node])
                try await fleet.restart(node)
                try await clients.waitForMoves()
                try await clients.finishAfterRestarts(newDeals: 0)
            }
        }

        /// Writes a script that runs the program. Its writes to SQLite's files fail with this error
        /// while the file `failing` exists in the folder.
        private func program(failingWith error: String, in folder: TemporaryFolder) async throws
            -> String
        {
            let library = try await compileLibrary(
                """
                #include <errno.h>
                #include <sys/syscall.h>
                #include <unistd.h>
                ssize_t pwrite64(int descriptor, const void *bytes, size_t count, off_t offset) {
                    if (access("\(folder.path)/failing", F_OK) != 0)
                        return syscall(SYS_pwrite64, descriptor, bytes, count, offset);
                    errno = \(error);
                    return -1;
                }

                """, in: folder)
            let script = "#!/bin/sh\nLD_PRELOAD=\(library) exec \(ServerProcess.binary) \"$@\"\n"
            try write(script, to: "\(folder.path)/hokmd", mode: 0o755)
            return "\(folder.path)/hokmd"
        }

        @Test(arguments: [("the disk is full", "ENOSPC"), ("the disk is read-only", "EROFS")])
        func `games go on under an alarm while the disk fails, and return as they were last stored`(
            cause: String, error: String
        ) async throws {
            let folder = try TemporaryFolder()
            let failing = "\(folder.path)/failing"
            try await withFleet(binary: program(failingWith: error, in: folder)) { fleet in
                var node = try await fleet.start(.all)
                try await AdminPort.waitUntilReady(node)
                var party = Party(port: try #require(node.playersPort))
                try await party.sitDown()
                let room = JSONValue.string(try #require(party.referee.room(of: 0)))
                try write("", to: failing)
                try await party.play(until: { $0.referee.version > 30 })
                try await waitForAlarm(cause, at: node)
                try await party.expectNoFaults()

                try await fleet.crash([node])
                node = try await fleet.restart(node)
                let clients = try await fleet.play(tables: 1)
                try await waitForAlarm(cause, at: node)
                // A store that can't commit restores nothing, and gives no room up.
                var visitor = Party(port: try #require(node.playersPort))
                let reply = try await visitor.ask(
                    visitor.arrive(), ["type": "watch", "room": room])
                #expect(reply["code"] == "unavailable")

                // Once the disk works again, the node stores the rooms that it has.
                #expect(unlink(failing) == 0)
                try await poll(until: "the alarm ends") {
                    try await !node.alarms.contains { $0.contains(cause) }
                }
                #expect(try await Party.watch(room, at: node)["type"] == "joined")
                try await clients.waitForMoves()
                try await fleet.crash([node])
                try await fleet.restart(node)
                try await clients.waitForMoves()
                try await clients.finishAfterRestarts(newDeals: 0)
            }
        }
    }
}
