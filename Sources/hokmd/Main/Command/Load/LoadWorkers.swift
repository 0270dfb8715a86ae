import Calls
import Glibc
import JSON
import Load
import NIOCore
import Platform

/// Divides a load test among processes, since each has one event loop and a limit of descriptors.
///
/// A worker is this program with the same arguments and `--worker`. It writes each `WorkerMessage`
/// as a line to standard error.
enum LoadWorkers {
    private static let readInterval = TimeAmount.milliseconds(100)

    /// Starts the workers, and adds up their reports. If one fails, the others stop early.
    static func run(
        _ count: Int, title: String, stop: StopRequest, progress: LoadProgress
    ) async throws -> LoadReport {
        let start = NIODeadline.now()
        let words = [try LoadContinuityCommand.ownBinary()] + ProcessArguments.all
        let variables = Spawning.inherited(["SSL_CERT_FILE", "SSL_CERT_DIR", "LD_LIBRARY_PATH"])
        defer { ChildProcess.killAll() }
        var running: [Int: ChildProcess] = [:]
        for number in 0..<count {
            running[number] = try .start(
                words + ["--processes=\(count)", "--worker=\(number)"], environment: variables)
        }
        var totals = WorkerTotals(title: title, workers: count)
        var errors: [String] = []
        var isStopping = false
        while !running.isEmpty {
            try await pause(readInterval)
            for (number, worker) in running {
                guard let lines = worker.takeLines() else {
                    running[number] = nil
                    if !totals.hasResult(of: number) {
                        errors.append("worker \(number) ended without a report")
                    }
                    continue
                }
                for line in lines {
                    if let message = try? WorkerMessage(json: Array(line.utf8)) {
                        totals.add(message, of: number).map(progress.show)
                    } else {
                        progress.printLine("worker \(number): \(line)")
                    }
                }
            }
            guard !isStopping, stop.isMade || !errors.isEmpty else { continue }
            isStopping = true
            for worker in running.values { worker.send(SIGTERM) }
        }
        var report = totals.report
        report.time = .now() - start
        report.runErrors += errors
        return report
    }

    /// Sends a message as a worker. Ends the process if the command that started it is gone.
    static func send(_ message: WorkerMessage) {
        do {
            try File(descriptor: STDERR_FILENO).write(message.encodedJSON + [UInt8(ascii: "\n")])
        } catch { _exit(1) }
    }
}
