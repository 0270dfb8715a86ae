import Glibc
import Load
import Synchronization
import UnixSignals

/// Lets the user end a load test early. After the first SIGINT or SIGTERM the test stops and prints
/// its report. A second signal ends the process at once, together with the processes that it
/// started.
final class StopRequest: Sendable {
    private let flag = Atomic<Bool>(false)

    var isMade: Bool { flag.load(ordering: .relaxed) }

    static func watch() async -> StopRequest {
        let request = StopRequest()
        let signals = await UnixSignalsSequence(trapping: .sigint, .sigterm)
        // The task runs until the process ends.
        _ = Task {
            for await signal in signals {
                if request.flag.exchange(true, ordering: .relaxed) {
                    ChildProcess.killAll()
                    _exit(128 + (signal == .sigint ? SIGINT : SIGTERM))
                }
            }
        }
        return request
    }
}
