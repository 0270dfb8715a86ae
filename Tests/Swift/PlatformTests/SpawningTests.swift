import Glibc
import Platform
import Testing

@Suite(.timeLimit(.minutes(1))) struct SpawningTests {
    @Test func `a program inherits no open file`() throws {
        let output = try File.pipe()
        // Unlike the pipe's ends, this descriptor is not closed on exec.
        let open = fcntl(output.read, F_DUPFD, 100)
        defer { for descriptor in [output.read, open] { close(descriptor) } }
        let pid = try Spawning(
            program: "/bin/sh", arguments: ["-c", "test -e /proc/self/fd/\(open) || echo closed"],
            environment: [], output: output.write
        ).start()
        close(output.write)
        #expect(try File(descriptor: output.read).read(bytesMax: 99) == Array("closed\n".utf8))
        ChildProcesses.waitForEnd(of: pid)
    }

    @Test(arguments: [true, false])
    func `a program leads its process group, and a session if it is asked to`(leads: Bool) throws {
        let pid = try Spawning(
            program: "sleep", arguments: ["60"], environment: [], leads: leads ? .session : .group
        ).start()
        let running = ProcessStatus(of: pid)
        #expect(getpgid(pid) == pid)
        #expect(running?.session == (leads ? pid : getsid(0)))
        #expect(running?.parent == getpid() && running?.isExiting == false)

        kill(pid, SIGKILL)
        var information = siginfo_t()
        #expect(waitid(P_PID, id_t(pid), &information, WEXITED | WNOWAIT) == 0)
        let ended = ProcessStatus(of: pid)
        #expect(ended?.isZombie == true && ended?.isExiting == true)
        #expect(ChildProcesses.status(of: pid).map(ProcessEnding.init) == .signal(SIGKILL))
    }
}
