internal import Core
internal import Gateway
internal import Glibc
internal import Gossip
internal import Logging

/// The new process's side of a handover. It sets no deadlines: the old process kills a slow one.
struct Predecessor: Sendable {
    private let channel: HandoverChannel

    /// Set for a process whose standard input is the socket to the process that it replaces.
    static let variable = "HOKMD_HANDOVER"

    /// Returns nil after an ordinary start.
    static func fromEnvironment() -> Predecessor? {
        guard getenv(variable) != nil else { return nil }
        unsetenv(variable)
        let descriptor = fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0)
        return Predecessor(channel: HandoverChannel(descriptor, peer: "the old process"))
    }

    /// Asks for the node's ports. From then on the old process neither gossips nor votes.
    func inherit(_ settings: Settings, connections: Int) async throws -> NodeInheritance {
        // The kernel takes milliseconds for each doubling of the table of descriptors. This grows
        // it now, while no player waits.
        close(fcntl(channel.descriptor, F_DUPFD_CLOEXEC, CInt(clamping: connections)))
        try await channel.send(HandoverHello(settings).message)
        return try NodeInheritance(await channel.receive(.node))
    }

    /// Sends the old process the reason why this one ends.
    func report(_ error: any Error) {
        channel.sendLast(HandoverMessage(.failed, text: Failure.reason(of: error)))
    }

    /// Takes over the admin port and the player port. If it throws, this process is not the node.
    func takeOver(_ parts: BalancerParts, with inherited: NodeInheritance) async throws {
        try await parts.succession.exclusively {
            try await takeOver(parts, players: parts.players(), servers: inherited.players.servers)
        }
    }

    private func takeOver(_ parts: BalancerParts, players: PlayersRuntime, servers: Set<NodeID>)
        async throws
    {
        while true {
            let gone = parts.gossip.snapshot.members.filter { !$0.status.isPresent }.map(\.id)
            if await servers.subtracting(gone).isSubset(of: players.reachableServers()) { break }
            guard channel.isOpen else { throw Failure(.failed, "the old process has ended") }
            await HandoverThread.pause()
        }
        try await channel.send(HandoverMessage(.linked))
        try await parts.admin.open(adopting: channel.receive(.admin).descriptors.first)
        try await channel.send(HandoverMessage(.ready))
        try await channel.receive(.offer)
        try await channel.send(HandoverMessage(.accept))
        try await channel.receive(.commit)
        parts.gossip.beginVoting()
        players.listener.startAccepting()
        // This process is the node now, whatever becomes of the old one.
        _ = try? await channel.receive(.promote)
        await parts.game.store?.open(within: .zero)
        parts.supervisor?.becomeMain()
        try? await channel.send(HandoverMessage(.running))
        channel.end()
        parts.log.notice("took over", metadata: ["pid": "\(getpid())"])
    }
}
