internal import Dispatch
internal import Platform
internal import Synchronization

/// A state directory whose disk is so slow that it delays failovers.
public struct SlowDisk: Sendable, Equatable {
    public let folder: String
    /// How long an `fsync` takes, in steps of 100 ms.
    public let syncTime: Duration
}

/// Measures how long the state directory's disk takes for an `fsync`.
///
/// A healthy cluster may write nothing for days, so the watch writes a file of its own. It does so
/// on another thread than `DiskQueue`, so that no vote waits for it.
final class DiskWatch {
    /// The state that the measuring thread shares with the event loop.
    private final class Probe: Sendable {
        /// When the write in progress began.
        let startedAt = Mutex<ContinuousClock.Instant?>(nil)
        /// The result of the latest measurement.
        let syncTime = Mutex(Duration.zero)

        /// Takes the fastest of up to `attempts` writes. An error is not reported here, because the
        /// next write of the promises reports it.
        func measure(_ path: String, attempts: Int) {
            var fastest: Duration?
            for _ in 0..<attempts {
                if let fastest, fastest < DiskWatch.slowFrom { break }
                let start = ContinuousClock.now
                startedAt.withLock { $0 = start }
                try? AtomicFile.put([0], in: path)
                let time = ContinuousClock.now - start
                fastest = min(fastest ?? time, time)
            }
            syncTime.withLock { [fastest] in $0 = fastest ?? .zero }
            startedAt.withLock { $0 = nil }
        }
    }

    /// A failover takes four `fsync`s. From this time on, they add more than a second.
    private static let slowFrom = Duration.milliseconds(300)
    /// This many writes in a row must be slow, since any disk is busy at times.
    private static let attempts = 3
    /// A write that has not ended after this time counts as slow already.
    private static let hangsFrom = Duration.seconds(5)
    private static let interval = Duration.seconds(10)

    /// Nil while the disk is fast enough.
    private(set) var finding: SlowDisk?
    private let folder: String
    private let probe = Probe()
    private var next = ContinuousClock.now + DiskWatch.interval
    private var lastWriteTime = Duration.zero

    init(folder: String) { self.folder = folder }

    /// Starts a measurement if one is due, and returns whether `finding` has changed.
    ///
    /// - Parameter writeTime: how long the latest write of the promises took. A slow one brings the
    ///   measurement forward.
    func update(writeTime: Duration) -> Bool {
        let now = ContinuousClock.now
        if finding == nil, writeTime != lastWriteTime, writeTime >= Self.slowFrom { next = now }
        lastWriteTime = writeTime
        let running = probe.startedAt.withLock { $0 }.map { now - $0 }
        if running == nil, now >= next {
            next = now + Self.interval
            probe.startedAt.withLock { $0 = now }
            let path = folder + "/probe"
            let attempts = finding == nil ? Self.attempts : 1
            DispatchQueue.global().async { [probe] in probe.measure(path, attempts: attempts) }
        }
        var time = probe.syncTime.withLock { $0 }
        if let running, running >= Self.hangsFrom { time = max(time, running) }
        let before = finding
        let step = Duration.milliseconds(100)
        finding =
            time < Self.slowFrom ? nil : SlowDisk(folder: folder, syncTime: step * Int(time / step))
        return finding != before
    }
}
