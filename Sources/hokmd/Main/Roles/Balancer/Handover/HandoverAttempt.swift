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
    private var moved = 0
    /// The longest time for which sockets were suspended.
    private var pause = TimeAmount.zero

    /// How long players wait at most for a new process that hangs while it receives them. Also how
    /// long connections that are still being set up have, to be handed over too.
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
            try hello.requireFit(after: HandoverHello(parts.settings))
            version = hello.version
            step = "links to the servers"
            suspension = await parts.gossip.suspend()
            guard let suspension else { throw Failure(.failed, "this process is stopping") }
            let node = NodeInheritance(
                players: await players.inheritance(), gossip: suspension.inheritance
            )
            try await channel.send(node.message, by: deadline)
            try await channel.receive(.linked, by: deadline)
            step = "admin port"
            let port = await parts.admin.suspend()
            try await channel.send(HandoverMessage(.admin, descriptors: [port]), by: deadline)
            try await channel.receive(.ready, by: deadline)
            step = "players"
            try await transferPlayers(by: min(deadline, .now() + stepTime))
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

    /// Gives up the ports after `commit`, and passes on the players who were still connecting.
    ///
    /// - Returns: a line for the operator.
    /// - Throws: if the new process has ended, or does not confirm that it runs.
    mutating func finish() async throws -> String {
        defer { channel.end() }
        await players.retire()
        await parts.admin.close()
        // The new process opens the file at `promote`. Commits wait for that.
        await parts.game.store?.stop(within: Duration(stepTime))
        await parts.supervisor?.resign(for: newProcess.pid)
        try await channel.send(HandoverMessage(.promote), by: .now() + timeout)
        try await channel.receive(.running, by: .now() + timeout)
        let end = NIODeadline.now() + stepTime
        while .now() < end, await players.listener.mayHandOverMore() {
            await HandoverThread.pause()
            guard (try? await transferPlayers(by: .now() + stepTime)) != nil else { break }
        }
        guard channel.isOpen || !newProcess.hasEnded else {
            throw Failure(.failed, "the new process has ended")
        }
        let left = await players.listener.dismissAllButPlayers()
        let milliseconds = pause.nanoseconds / 1_000_000
        parts.log.notice(
            "handed over",
            metadata: [
                "pid": "\(newProcess.pid)", "version": "\(version)", "players": "\(moved)",
                "reconnecting": "\(left)", "milliseconds": "\(milliseconds)",
            ])
        return "\(parts.gossip.snapshot.own.name) runs \(version) as process \(newProcess.pid): "
            + "\(Quantities.counted(moved, "player")) handed over in \(milliseconds) ms, \(left) to reconnect"
    }

    /// The new process writes to a socket only after `commit`, and this one only if it has not sent
    /// `commit`. So no TLS nonce is used twice.
    private mutating func transferPlayers(by deadline: NIODeadline) async throws {
        let start = NIODeadline.now()
        let saved = await players.listener.suspendPlayers()
        do {
            for first in stride(from: 0, to: saved.count, by: HandoverChannel.descriptorsMax) {
                let message = HandoverMessage(
                    players: saved[first...].prefix(HandoverChannel.descriptorsMax))
                defer { message.wipe() }
                try await channel.send(message, by: deadline)
            }
            try await channel.send(HandoverMessage(.offer), by: deadline)
            try await channel.receive(.accept, by: deadline)
            try await channel.send(HandoverMessage(.commit), by: deadline)
        } catch {
            await players.listener.resumePlayers()
            throw error
        }
        moved += saved.count
        pause = max(pause, .now() - start)
        await players.listener.abandonPlayers()
    }
}
