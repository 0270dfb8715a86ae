internal import Core
internal import Dispatch
internal import Glibc
internal import Platform
internal import Synchronization

/// The file `recent` in a state directory, which carries the cluster's last hour over a restart.
///
/// Its time of change is the node's last sign of life. The node sets that time every two seconds, and
/// writes the content only twice a minute. A file that is missing or unreadable costs only metrics.
package final class RecentFile: Sendable {
    package static let name = "recent"

    private let path: String
    private let history: SharedHistory
    private let isReplaced: @Sendable () -> Bool
    private let queue = DispatchQueue(label: "recent")
    private let isClosed = Atomic(false)
    private let holdings: Mutex<HoldingsFile?>

    private static let format: UInt8 = 1
    private static let beatInterval = DispatchTimeInterval.seconds(2)
    private static let beatsPerWrite = 15
    /// Each write waits for the disk. After a power cut, the stored holdings are this much too old.
    private static let beatsPerHoldings = 2
    /// A disk that hangs must not delay a stop.
    private static let closingMax = DispatchTimeInterval.milliseconds(300)
    /// A longer gap is rather the jump of a clock, and no record covers it.
    private static let downSecondsMax = 35 * 86_400

    /// Continues the node's history, and saves it from now on. It blocks.
    ///
    /// - Parameters:
    ///   - keepsHoldings: whether the node also keeps a `HoldingsFile`.
    ///   - isHandover: whether the former process still runs.
    ///   - isReplaced: whether a later process has the file now.
    package init(
        folder: String, history: SharedHistory, keepsHoldings: Bool, isHandover: Bool,
        isReplaced: @escaping @Sendable () -> Bool
    ) {
        path = "\(folder)/\(Self.name)"
        self.history = history
        self.isReplaced = isReplaced
        let file = keepsHoldings ? HoldingsFile(in: folder) : nil
        holdings = Mutex(file)
        if let former = try? load(isHandover: isHandover) { history.restore { $0 = former } }
        if let losses = file?.load() { history.restore { $0.losses = losses } }
        beat(0)
    }

    /// Records that the node has stopped in order.
    package func close() {
        isClosed.store(true, ordering: .relaxed)
        let done = DispatchSemaphore(value: 0)
        queue.async { [self] in
            defer { done.signal() }
            guard !isReplaced() else { return }
            write(hasStopped: true)
            saveHoldings()
        }
        _ = done.wait(timeout: .now() + Self.closingMax)
    }

    private func load(isHandover: Bool) throws -> LocalHistory? {
        let bytes = try File.read(path, bytesMax: 1 << 20)
        var status = stat()
        var reader = WireReader(bytes.span.bytes)
        guard stat(path, &status) == 0, try reader.byte() == Self.format else { return nil }
        let hasStopped = try reader.byte() == 1
        let hadPlayers = try reader.byte() == 1
        let now = Int(SystemClock.seconds)
        let age = now - (try reader.count(max: 1 << 40))
        let down = max(0, now - status.st_mtim.tv_sec)
        guard (0...Self.downSecondsMax).contains(age) else { return nil }
        let former = FormerRun(downSeconds: down, hasCrashed: !hasStopped, hadPlayers: hadPlayers)
        return LocalHistory(
            continuing: try LiveHistory(from: &reader, ageSeconds: age),
            after: isHandover ? nil : former)
    }

    /// - Parameter hadPlayers: what the file says.
    private func beat(_ count: Int, hadPlayers: Bool = false) {
        queue.asyncAfter(deadline: count == 0 ? .now() : .now() + Self.beatInterval) { [self] in
            guard !isClosed.load(ordering: .relaxed), !isReplaced() else { return }
            let hasPlayers = history.read { $0.hasPlayers }
            if count.isMultiple(of: Self.beatsPerWrite) || hasPlayers != hadPlayers {
                write(hasStopped: false)
            } else {
                touch()
            }
            if count.isMultiple(of: Self.beatsPerHoldings) { saveHoldings() }
            beat(count + 1, hadPlayers: hasPlayers)
        }
    }

    private func write(hasStopped: Bool) {
        let (live, hasPlayers) = history.read { ($0.live, $0.hasPlayers) }
        var writer = WireWriter()
        for byte in [Self.format, hasStopped ? 1 : 0, hasPlayers ? 1 : 0] { writer.byte(byte) }
        writer.count(Int(max(0, SystemClock.seconds)))
        live.encode(to: &writer, uptime: history.uptime)
        // The next beat tries again, and the store reports a disk that fails.
        try? AtomicFile.write(writer.bytes, to: path, draft: path + ".new")
        touch()
    }

    private func saveHoldings() {
        let current = history.read { $0.losses.holdings }
        // A later beat tries again, and the store reports a disk that fails.
        try? holdings.withLock { try $0?.save(current) }
    }

    /// Uses this process's clock, which may differ from a file server's clock.
    private func touch() {
        let now = timespec(tv_sec: Int(SystemClock.seconds), tv_nsec: 0)
        utimensat(AT_FDCWD, path, [now, now], 0)
    }
}
