internal import Core
internal import Glibc
internal import Gossip
internal import Logging
internal import NIOCore

/// Answers `hokmd upgrade` in a balancer, one request after the other.
actor Upgrader {
    private let parts: BalancerParts
    private var isStopping = false
    /// The handover in progress. Its task returns the new process, if that has taken over.
    private var current: (channel: HandoverChannel, task: Task<NewProcess?, Never>)?
    private let listener: CInt

    /// The command sends its request as soon as it has connected.
    private static let requestTimeMax = TimeAmount.seconds(10)

    /// Returns nil if the system forbids Unix sockets. The balancer then runs without upgrades.
    init?(_ parts: BalancerParts) {
        self.parts = parts
        do {
            listener = try UpgradeSocket.listen(node: parts.gossip.snapshot.own.name)
        } catch {
            parts.log.warning("upgrades not possible", metadata: ["reason": "\(error.reason)"])
            return nil
        }
    }

    /// Returns when another process has become the node.
    func run() async {
        _ = await parts.players()
        while await !parts.admin.isServing { await HandoverThread.pause() }
        while true {
            let accepted = try? await HandoverThread.run { [listener] in accept(listener, nil, nil)
            }
            guard let accepted, accepted >= 0 else {
                await HandoverThread.pause()
                continue
            }
            let command = HandoverChannel(accepted, peer: "the command")
            guard let timeout = await request(of: command) else { continue }
            if await parts.succession.exclusively({ await handOver(within: timeout, for: command) })
            {
                return
            }
        }
    }

    /// - Returns: whether another process has become the node.
    private func handOver(within timeout: Duration, for command: HandoverChannel) async -> Bool {
        // A change of the configuration may have replaced the first gateway.
        let players = await parts.players()
        do {
            guard !isStopping else { throw Failure(.failed, "the balancer is stopping") }
            let attempt = try HandoverAttempt(parts, players: players, timeout: timeout)
            let task = Task { await carryOut(attempt, for: command) }
            current = (attempt.channel, task)
            defer { current = nil }
            return await task.value != nil
        } catch {
            report(error, to: command)
            return false
        }
    }

    /// Ends a handover in progress, because the node was told to stop.
    func stop() async {
        isStopping = true
        current?.channel.end()
        await current?.task.value?.end(with: SIGTERM)
    }

    /// - Returns: the timeout of a request that this process accepts.
    private func request(of command: HandoverChannel) async -> Duration? {
        guard [0, geteuid()].contains(command.credentials?.user) else {
            command.sendLast(
                HandoverMessage(.failed, text: "only root and the balancer's user may upgrade it"))
            return nil
        }
        guard !FirstProcess.endsContainer else {
            let reason = "the container would end with this process: replace the container instead"
            command.sendLast(HandoverMessage(.unsupported, text: reason))
            return nil
        }
        return try? await command.receive(.request, by: .now() + Self.requestTimeMax).decode {
            .seconds(try $0.count(max: UpgradeCommand.timeoutSeconds.upperBound))
        }
    }

    private func carryOut(_ attempt: HandoverAttempt, for command: HandoverChannel) async
        -> NewProcess?
    {
        var attempt = attempt
        let pid = attempt.newProcess.pid
        parts.log.notice("handing over", metadata: ["pid": "\(pid)"])
        do {
            try await attempt.commit()
        } catch {
            report(error, to: command)
            return nil
        }
        parts.succession.markReplaced()
        close(listener)
        do {
            command.sendLast(HandoverMessage(.done, text: try await attempt.finish()))
        } catch {
            let reason = "process \(pid) took over, but \(Failure.reason(of: error))"
            parts.log.error("handover not confirmed", metadata: ["reason": "\(reason)"])
            command.sendLast(HandoverMessage(.failed, text: reason))
            if !isStopping { endBoth(attempt.newProcess, reason: reason) }
        }
        return attempt.newProcess
    }

    /// Ends the node as a crash would, because this process can't take it back after `commit`.
    ///
    /// The service manager may regard either process as the main one by now. Both end with a
    /// failure, so it restarts the node in either case.
    private func endBoth(_ newProcess: NewProcess, reason: String) -> Never {
        newProcess.end(with: SIGKILL)
        Failure.exit(with: Failure(.failed, "the node must be started again: \(reason)"))
    }

    private func report(_ error: any Error, to command: HandoverChannel) {
        let reason = Failure.reason(of: error)
        parts.log.error("handover failed", metadata: ["reason": "\(reason)"])
        command.sendLast(
            HandoverMessage(.failed, text: "not upgraded, process \(getpid()) goes on: \(reason)"))
    }
}

/// The parts of a running balancer that a handover stops in one process and starts in the other.
struct BalancerParts: Sendable {
    let settings: Settings
    let game: RunningGame
    let configuration: ConfigurationService
    let succession: Succession
    let gossip: GossipService
    let admin: AdminService
    let supervisor: Supervisor?
    let log: Logger

    /// Waits until the gateway has started.
    func players() async -> PlayersRuntime {
        while true {
            if let players = game.parts?.players { return players }
            await HandoverThread.pause()
        }
    }
}
