package import Gossip
package import Link
package import Logging
package import NIOCore
package import NIOPosix
internal import Policy
internal import Synchronization

/// Starts and stops a scaler on an event loop, and returns its status to other threads.
package final class ScalerService: Sendable {
    private let loop: any EventLoop
    private let state: NIOLoopBound<ScalerLoop>
    private let latest: StatusBox

    private final class StatusBox: Sendable {
        let status = Mutex<ScalerStatus?>(nil)
    }

    /// - Parameters:
    ///   - loop: the event loop of the scaler and of its connections.
    ///   - disk: a pool with one thread, for files.
    /// - Throws: an error if the policy names an unsupported provisioner, or if the state folder
    ///   can't be created.
    package static func start(
        _ options: ScalerOptions, gossip: GossipService, reports: ReportStore, loop: any EventLoop,
        disk: NIOThreadPool, log: Logger
    ) async throws -> ScalerService {
        let (store, machine, minutes, faults) = try await disk.runIfActive {
            let store = try options.stateFolder.map { path throws(SystemFailure) in
                try ScalerStore(path)
            }
            var machine = ScalerMachine(options.policy, settings: options.settings, at: .now)
            var minutes = MinuteTable()
            let faults = store?.history.read(upTo: .now) { day in
                machine.learn(day)
                for minute in day { minutes.append(minute) }
            }
            if let former = store?.state() { machine.restore(former) }
            return (store, machine, minutes, faults ?? [])
        }
        for fault in faults {
            log.warning("history damaged", metadata: ["reason": "\(fault)"])
        }
        let latest = StatusBox()
        let state = try await loop.submit {
            let node = try ScalerNode(
                ScalerNode.Configuration(
                    id: gossip.snapshot.own.id, cluster: options.identity.cluster,
                    hasRooms: options.hasRooms, savesState: store != nil),
                machine: machine,
                policy: PolicyStatus(
                    options.policy, source: options.policyFile ?? DefaultPolicy.name, loadedAt: .now
                ))
            let scaler = try ScalerLoop(
                options, node: node, minutes: minutes, gossip: gossip, reports: reports, loop: loop,
                disk: disk, store: store, log: log
            ) { status in latest.status.withLock { $0 = status } }
            scaler.start()
            return NIOLoopBound(scaler, eventLoop: loop)
        }.get()
        return ScalerService(loop: loop, state: state, latest: latest)
    }

    private init(loop: any EventLoop, state: NIOLoopBound<ScalerLoop>, latest: StatusBox) {
        self.loop = loop
        self.state = state
        self.latest = latest
    }

    /// The latest status, at most a second old.
    package var status: ScalerStatus? { latest.status.withLock { $0 } }

    /// The recorded load of each minute as a CSV table, which `hokmd policy backtest` accepts as a
    /// trace.
    package func trace() async -> String {
        let minutes = try? await loop.submit { self.state.value.minutes }.get()
        return (minutes ?? MinuteTable()).csv
    }

    /// Reads the policy file again, even if it did not change.
    package func reload() { loop.execute { self.state.value.reload() } }

    /// Stops the scaler. Must be called only once.
    package func stop() async {
        try? await loop.flatSubmit { self.state.value.stop() }.get()
    }
}
