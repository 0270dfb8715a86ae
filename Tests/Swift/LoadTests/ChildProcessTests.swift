import Load
import NIOCore
import Platform
import Testing

@Suite struct ChildProcessTests {
    @Test func `a child leaves no zombie although no caller asks how it ended`() async throws {
        let child = try ChildProcess.start(["true"])
        try await until("its removal", within: .minutes(5)) { ProcessStatus(of: child.pid) == nil }
        #expect(child.ending == .exit(0))
    }
}
