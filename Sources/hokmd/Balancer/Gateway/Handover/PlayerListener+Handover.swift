package import Logging
internal import NIOCore

// Calls the `PlayerTransfer` of every event loop.
extension PlayerListener {
    /// The listening sockets, until `stopAccepting`.
    package var descriptors: [CInt] { ports.map(\.descriptor) }

    /// Begins to accept connections on inherited sockets.
    package func startAccepting() {
        for port in ports { port.eventLoop.execute { port.listener.value.resume() } }
    }

    package func suspendPlayers() async -> [SavedPlayer] {
        await Array(onEachLoop { transfer, _ in transfer.suspend() }.joined())
    }

    /// Distributes the players evenly over the event loops.
    package func adopt(_ players: [SavedPlayer], log: Logger) async throws {
        let results = await onEachLoop { [count = ports.count] transfer, index in
            let share = stride(from: index, to: players.count, by: count).map { players[$0] }
            return Result { try transfer.adopt(share, log: log) }
        }
        for result in results { try result.get() }
    }

    package func resumePlayers() async { await onEachLoop { transfer, _ in transfer.resume() } }

    package func abandonPlayers() async { await onEachLoop { transfer, _ in transfer.abandon() } }

    package func mayHandOverMore() async -> Bool {
        await onEachLoop { transfer, _ in transfer.mayFindMore }.contains(true)
    }

    package func dismissAllButPlayers() async -> Int {
        await onEachLoop { transfer, _ in transfer.dismissAllButPlayers() }.reduce(0, +)
    }

    /// Runs `body` on all event loops at the same time.
    @discardableResult
    private func onEachLoop<Value: Sendable>(
        _ body: @escaping @Sendable (PlayerTransfer, _ index: Int) -> Value
    ) async -> [Value] {
        let futures = ports.compactMap(\.transfer).enumerated().map { index, transfer in
            transfer.eventLoop.submit { body(transfer.value, index) }
        }
        var values: [Value] = []
        for future in futures {
            if let value = try? await future.get() { values.append(value) }
        }
        return values
    }
}
