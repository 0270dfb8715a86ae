internal import CEpoll
internal import Glibc
internal import NIOCore

/// Measures how long a player's message waits for a busy event loop. Used on that loop only.
///
/// It is a timer that the loop serves like a quiet client's socket. So its lateness includes long
/// turns, other ready sockets, and the time in which the kernel does not run the thread. But messages
/// also queue within a link while the turns stay short, so the age of such a backlog counts too.
final class DelayProbe: DescriptorOwner {
    let descriptor = hokmd_timerfd()
    private(set) var estimate = DelayEstimate()
    /// Nil while the timer is off.
    private var dueAt: NIODeadline?
    private var turns = 0
    /// Whether this turn leaves messages of other nodes for the next one.
    var hasBacklog = false
    /// Since when every turn has done so.
    private var backlogSince: NIODeadline?
    /// The end of the loop's latest pause. A loop that can afford a pause is not overloaded by it.
    var pausedUntil = NIODeadline.distantPast

    private static let interval = TimeAmount.milliseconds(20)
    /// A loop without delay is measured after so many turns, so an idle one is hardly woken.
    private static let turnsBetweenSamples = 64

    deinit { Glibc.close(descriptor) }

    func countTurn() {
        turns += 1
        backlogSince = hasBacklog ? backlogSince ?? .now() : nil
        hasBacklog = false
        if turns >= Self.turnsBetweenSamples, dueAt == nil { schedule(at: .now() + Self.interval) }
    }

    func handle(_ readiness: Readiness) {
        let now = NIODeadline.now()
        if let dueAt {
            let since = min(max(dueAt, pausedUntil), backlogSince ?? now)
            estimate.record(nanoseconds: (now - since).nanoseconds)
        }
        schedule(at: estimate.isNegligible ? nil : now + Self.interval)
    }

    private func schedule(at time: NIODeadline?) {
        dueAt = time
        turns = 0
        hokmd_timerfd_set(descriptor, (time ?? .distantFuture).uptimeNanoseconds)
    }

    func close() {}
}

/// The lasting delay of an event loop. It rises within a second, and halves in two.
struct DelayEstimate {
    private(set) var mean: Int64 = 0
    /// The recent peak of the mean. Otherwise each lucky moment would let more players in.
    private(set) var nanoseconds: Int64 = 0

    /// A single stall counts as no longer than this.
    private static let sampleNanosecondsMax: Int64 = 50_000_000

    var isNegligible: Bool { nanoseconds < 1_000_000 }

    mutating func record(nanoseconds sample: Int64) {
        mean += (min(sample, Self.sampleNanosecondsMax) - mean) / 32
        nanoseconds = max(mean, nanoseconds - nanoseconds / 128)
    }
}
