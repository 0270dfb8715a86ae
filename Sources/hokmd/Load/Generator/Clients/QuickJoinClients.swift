internal import JSON
internal import NIOCore
internal import Sockets

/// Clients that ask for any free seat with `quick`, and wait in the queue if there is none. A
/// client that gets a seat keeps it and does not play. The methods may be called from any thread.
package final class QuickJoinClients: Sendable {
    private let loop = PlayerSocket.sharedLoop
    /// Used only on the event loop.
    private let sockets: NIOLoopBoundBox<[PlayerSocket]>

    private let endpoint: Endpoint
    private static let connectTimeMax = TimeAmount.seconds(10)

    package init(_ endpoint: Endpoint) async throws {
        self.endpoint = endpoint
        sockets = try await loop.submit { [loop] in
            NIOLoopBoundBox([PlayerSocket](), eventLoop: loop)
        }.get()
    }

    /// Connects this many more clients.
    package func add(_ count: Int) {
        loop.execute { [self] in
            for _ in 0..<count {
                let socket = connect(sockets.value.count)
                sockets.value.append(socket)
            }
        }
    }

    private func connect(_ number: Int) -> PlayerSocket {
        let sockets = sockets
        return PlayerSocket.connect(to: endpoint, within: Self.connectTimeMax, on: loop) {
            incoming in
            guard case .open = incoming else { return }
            sockets.value[number].send([
                "type": "quick", "id": 1, "name": .string("seeker \(number)"),
            ])
        }
    }

    /// Makes all clients give up their seats and disconnect.
    package func leave() {
        loop.execute { [sockets] in
            for socket in sockets.value {
                socket.send(["type": "leave"])
                socket.drop()
            }
            sockets.value = []
        }
    }
}
