import Glibc
import Platform
import Testing

@Suite struct ChildProcessesTests {
    @Test(.timeLimit(.minutes(1)))
    func `orphans are reaped, and the exit status of a child that was started here is kept`()
        async throws
    {
        let own = try Spawning(
            program: "/bin/sh", arguments: ["-c", "exit 3"], environment: []
        ).start()
        // `ChildProcesses` treats a child that was not started through `Spawning` like an orphan.
        var orphan: pid_t = 0
        var words = [strdup("true"), nil]
        defer { free(words[0]) }
        try #require(posix_spawn(&orphan, "/bin/true", nil, nil, &words, nil) == 0)
        for pid in [own, orphan] {
            var information = siginfo_t()
            #expect(waitid(P_PID, id_t(pid), &information, WEXITED | WNOWAIT) == 0)
        }
        // `reapOrphans` does nothing while another test starts a process, so the test repeats the
        // call.
        while kill(orphan, 0) == 0 {
            ChildProcesses.reapOrphans(among: [own, orphan])
            await Task.yield()
        }
        #expect(ChildProcesses.status(of: own) == 3 << 8)
        #expect(ChildProcesses.status(of: own) == nil)
    }
}
