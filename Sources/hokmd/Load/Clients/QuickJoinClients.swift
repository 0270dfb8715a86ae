internal import JSON
internal import NIOCore
internal import Sockets

/// Clients that ask for any free seat with `quick`, and wait in the queue if there is none. A
/// client that gets a seat keeps it and does not play. The methods may be called from any thread.
package final class QuickJoinClients: Sendable {
    private let loop = PlayerSocket.sharedLoop
    private let state: NIOLoopBound<State>

    /// Used only on the event loop.
    private final class State {
        var sockets: [PlayerSocket] = []
    }

    private let endpoint: Endpoint
    private static let connectTimeMax = TimeAmount.seconds(10)

    package init(_ endpoint: Endpoint) async throws {
        self.endpoint = endpoint
        state = try await loop.submit { [loop] in NIOLoopBound(State(), eventLoop: loop) }.get()
    }

    /// Connects this many more clients.
    package func add(_ count: Int) {
        loop.execute { [self] in
            for _ in 0..<count {
                let number = state.value.sockets.count
                state.value.sockets.append(connect(number))
            }
        }
    }

    private func connect(_ number: Int) -> PlayerSocket {
        let state = state
        return PlayerSocket.connect(to: endpoint, within: Self.connectTimeMax, on: loop) {
            incoming in
            guard case .open = incoming else { return }
            state.value.sockets[number].send([
                "type": "quick", "id": 1, "name": .string("seeker \(number)"),
            ])
        }
    }

    /// Makes all clients give up their seats and disconnect.
    package func leave() {
        loop.execute { [state] in
            for socket in state.value.sockets {
                socket.send(["type": "leave"])
                socket.drop()
            }
            state.value.sockets = []
        }
    }
}
