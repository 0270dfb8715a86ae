import Dispatch
import Gossip
import Keys
import Logging
import NIOCore
import ServiceLifecycle
import Synchronization

/// Keeps this node's `OptionCopy` current, and offers it to other nodes.
final class OptionFollower: Service {
    /// What other threads read.
    private struct Latest {
        var keyring: Keyring?
        var bytes: [UInt8] = []
        var digests: [UInt32] = []
        /// Whether only a change in the cluster can change the copy or the digests.
        var isAtRest = false
    }

    private let settings: Settings
    private let gossip: GossipService
    /// Locked on a thread of Dispatch only, since its methods block.
    private let copy: Mutex<OptionCopy>
    private let latest = Mutex(Latest())
    private let stream = AsyncStream<Settings>.makeStream(bufferingPolicy: .bufferingNewest(1))
    /// The options with which the gateway was last started; nil before its first start.
    private let started = Mutex<[[String]]?>(nil)

    /// Nodes apply an edit of their own files within about this time.
    private static let interval = TimeAmount.seconds(2)
    private static let startInterval = TimeAmount.milliseconds(100)

    init(_ settings: Settings, gossip: GossipService, log: Logger) {
        self.settings = settings
        self.gossip = gossip
        copy = Mutex(OptionCopy(settings, log: log))
    }

    /// See `ReportedMetrics.settings`. They are empty until the files have been read.
    var digests: [UInt32] { latest.withLock { $0.digests } }

    /// The settings in force, whenever an option has changed since `settingsForStart`. A gateway notices by
    /// itself that the content of a file has changed.
    var changes: AsyncStream<Settings> { stream.stream }

    func run() async {
        let wakes = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
        let timer = gossip.eventLoop.scheduleRepeatedTask(initialDelay: .zero, delay: Self.interval)
        { [self] _ in
            Task { if await needsUpdate() { wakes.continuation.yield() } }
        }
        let subscription = gossip.subscribe { _ in wakes.continuation.yield() }
        await cancelWhenGracefulShutdown { [self] in
            for await _ in wakes.stream { _ = await update() }
        }
        timer.cancel()
        subscription.cancel()
        copy.withLockIfAvailable { $0.close() }
    }

    /// A launched balancer has no options of its own, and must not admit players without the cluster's options. So
    /// it waits until it has all of them. Returns nil if the task is cancelled before that.
    @Sendable func settingsForStart() async -> Settings? {
        while !Task.isCancelled {
            if let settings = await update(isStart: true) { return settings }
            try? await gossip.eventLoop.scheduleTask(in: Self.startInterval) {}.futureResult.get()
        }
        return nil
    }

    /// Returns nil for a packet that is no request for the options.
    func answer(_ packet: [UInt8]) -> Task<[UInt8]?, Never>? {
        let latest = latest.withLock { $0 }
        return latest.keyring.flatMap {
            OptionTransfer.answer(packet, keyring: $0, with: latest.bytes)
        }
        .map { answer in Task { answer } }
    }

    /// An idle node without files does no work, and so keeps fewer pages in memory.
    private func needsUpdate() async -> Bool {
        let keyring = try? await gossip.keyring()
        return latest.withLock {
            $0.keyring = keyring
            return !$0.isAtRest
        }
    }

    /// - Returns: the settings in force, if a gateway may start with them.
    private func update(isStart: Bool = false) async -> Settings? {
        guard let keyring = try? await gossip.keyring() else { return nil }
        return await withCheckedContinuation { done in
            DispatchQueue.global().async { [self] in
                done.resume(
                    returning: copy.withLock { update(&$0, keyring: keyring, isStart: isStart) })
            }
        }
    }

    private func update(_ copy: inout OptionCopy, keyring: Keyring, isStart: Bool) -> Settings? {
        let snapshot = gossip.snapshot
        // Launched servers are many, and have no player port.
        if settings.mode != .server || !settings.isFurther {
            copy.update(in: snapshot, keyring: keyring)
        }
        publish(copy, keyring: keyring)
        if isStart, settings.isLaunched, settings.mode.hasBalancer, !copy.isComplete(in: snapshot) {
            return nil
        }
        announceChange(to: copy.inForce, isStart: isStart)
        return copy.inForce
    }

    private func publish(_ copy: OptionCopy, keyring: Keyring) {
        let shared = SharedSettings(settings: copy.inForce)
        let new = Latest(
            keyring: keyring, bytes: copy.bytes, digests: shared.digests,
            isAtRest: !copy.hasFailed && !shared.hasFiles)
        guard latest.withLock({ exchange(&$0, with: new) }).bytes != new.bytes else { return }
        let digest = ClusterOptions.digest(of: new.bytes)
        gossip.update { $0.optionsDigest = digest }
    }

    private func announceChange(to settings: Settings, isStart: Bool) {
        let texts = Settings.table.map { $0.texts(settings) }
        started.withLock { started in
            guard isStart || started != nil && started != texts else { return }
            started = texts
            if !isStart { stream.continuation.yield(settings) }
        }
    }
}
