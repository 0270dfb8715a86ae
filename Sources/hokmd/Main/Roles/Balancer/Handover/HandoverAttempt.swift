import ClusterConfiguration
import Gateway
import Glibc
import Gossip
import Logging
import NIOCore
import Platform
import Text

/// The old process's side of one handover (docs/decisions/network.md#handover).
struct HandoverAttempt: Sendable {
    let channel: HandoverChannel
    let newProcess: NewProcess
    private let parts: BalancerParts
    private let players: PlayersRuntime
    private let timeout: TimeAmount
    private var version = ""

    /// How long a killed process has to end, and the store to close.
    private var stepTime: TimeAmount { .nanoseconds(timeout.nanoseconds / 4) }

    /// Starts the program file of this process again.
    init(_ parts: BalancerParts, players: PlayersRuntime, timeout: Duration) throws(Failure) {
        let manager = parts.supervisor?.manager
        self.parts = parts
        self.players = players
        // The watchdog gets no heartbeat while gossip is suspended.
        self.timeout = TimeAmount(min(timeout, manager?.watchdog.map { $0 / 3 } ?? timeout))
        var ends: [CInt] = [-1, -1]
        guard socketpair(AF_UNIX, HandoverChannel.socketType, 0, &ends) == 0 else {
            throw Failure(.failed, "cannot open a Unix socket: \(SystemError.last)")
        }
        defer { close(ends[1]) }
        channel = HandoverChannel(ends[0], peer: "the new process")
        newProcess = try NewProcess(
            variables: ["\(Predecessor.variable)=1"] + (manager?.environment ?? []), input: ends[1])
    }

    /// Makes the new process the node. If it throws, that process is dead and this one is the node.
    mutating func commit() async throws {
        let deadline = NIODeadline.now() + timeout
        var suspension: GossipSuspension?
        var step = "start"
        do {
            let hello = try HandoverHello(await channel.receive(.hello, by: deadline))
            var own = parts.settings
            // The gateway follows this option, so it may have the new process's value by now.
            let state = parts.configuration.state
            if state.running?.players == state.settings.players {
                own.players = state.files.settings.players
            }
            try hello.requireFit(after: HandoverHello(own))
            version = hello.version
            step = "links to the servers"
            suspension = await parts.gossip.suspend()
            guard let suspension else { throw Failure(.failed, "this process is stopping") }
            var node = NodeInheritance(
                players: await players.inheritance(), gossip: suspension.inheritance
            )
            if hello.formats.contains(HandoverHello.configurationFormat) {
                node.configuration = parts.configuration.record?.bytes
            }
            try await channel.send(node.message, by: deadline)
            try await channel.receive(.linked, by: deadline)
            step = "admin port"
            let port = await parts.admin.suspend()
            try await channel.send(HandoverMessage(.admin, descriptors: [port]), by: deadline)
            try await channel.receive(.ready, by: deadline)
            step = "commit"
            try await channel.send(HandoverMessage(.offer), by: deadline)
            try await channel.receive(.accept, by: deadline)
            try await channel.send(HandoverMessage(.commit), by: deadline)
            suspension.retire()
        } catch {
            newProcess.end(with: SIGKILL)
            // The socket closes when the last write of that process has ended.
            let limit = NIODeadline.now() + stepTime
            while channel.isOpen, .now() < limit { await HandoverThread.pause() }
            suspension?.resume()
            await parts.admin.resume()
            throw Failure(.failed, "\(step): \(Failure.reason(of: error))")
        }
    }

    /// Gives up the ports after `commit`. The players stay until the caller asks them to move.
    ///
    /// - Returns: a line for the operator.
    /// - Throws: if the new process has ended, or does not confirm that it runs.
    func finish() async throws -> String {
        defer { channel.end() }
        await players.retire()
        await parts.admin.close()
        // The new process opens the file at `promote`. Commits wait for that.
        await parts.game.store?.stop(within: Duration(stepTime))
        await parts.supervisor?.resign(for: newProcess.pid)
        try await channel.send(HandoverMessage(.promote), by: .now() + timeout)
        try await channel.receive(.running, by: .now() + timeout)
        let count = players.listener.connections
        parts.log.notice(
            "handed over",
            metadata: [
                "pid": "\(newProcess.pid)", "version": "\(version)", "connections": "\(count)",
            ])
        return "\(parts.gossip.snapshot.own.name) runs \(version) as process \(newProcess.pid): "
            + "\(Quantities.counted(count, "connection")) to move"
    }
}
