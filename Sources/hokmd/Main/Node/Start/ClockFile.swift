internal import Core
internal import Dispatch
internal import Glibc
internal import Logging
internal import Platform
internal import Scaler

/// The file `clock` in a state directory, which carries `NodeClock` over a restart. It has the
/// seconds since 1970 as text.
struct ClockFile: Sendable {
    let folder: String

    /// After a restart, the clock catches up with what it has missed.
    private static let saveInterval = DispatchTimeInterval.seconds(600)
    private static let loggedSecondsMin: Int64 = 3_600

    /// Call this before anything can expire. It blocks.
    func load(log: Logger) {
        guard let stored else { return }
        NodeClock.resume(at: stored)
        let seconds = SystemClock.seconds - stored
        guard abs(seconds) >= Self.loggedSecondsMin else { return }
        log.notice(
            "clock has jumped since the last run",
            metadata: [
                "seconds": "\(seconds)",
                "consequence": "stored data expires later, in case the clock is wrong",
            ])
    }

    /// Saves the clock in the background until the process ends. A failure only delays expiry.
    func keepSaving(from start: DispatchTime = .now()) {
        DispatchQueue.global().asyncAfter(deadline: start) {
            let text = "\(NodeClock.now.steady)\n"
            try? AtomicFile.write(
                Array(text.utf8), to: folder + "/clock", draft: folder + "/clock.new")
            keepSaving(from: .now() + Self.saveInterval)
        }
    }

    private var stored: Int64? {
        let bytes = (try? File.read(folder + "/clock", bytesMax: 11)) ?? []
        if let seconds = Int64(String(decoding: bytes.dropLast(), as: UTF8.self)) { return seconds }
        // Earlier releases have no such file, but write `probe` while they run. A backup has neither.
        return changeTime(of: "probe") ?? changeTime(of: "instance")
            ?? RecordStore(folder: folder).lastDay?.seconds
            ?? changeTime(of: "store.db") ?? changeTime(of: "results.db")
    }

    private func changeTime(of name: String) -> Int64? {
        var status = stat()
        return stat("\(folder)/\(name)", &status) == 0 ? Int64(status.st_mtim.tv_sec) : nil
    }
}
