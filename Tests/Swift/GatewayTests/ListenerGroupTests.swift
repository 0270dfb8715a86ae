import NIOCore
import Platform
import Sockets
import Testing

@Suite(.timeLimit(.minutes(1))) struct ListenerGroupTests {
    /// Each listener has a port of its own, so the test decides which one accepts a connection.
    @Test(arguments: [([10, 20], 1), ([20, 10], 0), ([nil, 10], 1)] as [([Int?], Int)])
    func `the loop with the most players serves the connections`(players: [Int?], fullest: Int)
        async throws
    {
        let (loops, group) = (SocketLoopGroup(count: 2), ListenerGroup())
        var addresses: [SocketAddress] = []
        for (number, count) in players.enumerated() {
            let loop = loops.loops[number]
            let address = try await loop.submit {
                let socket = try BoundSocket(SocketAddress(ipAddress: "127.0.0.1", port: 0))
                let listener = try SocketListener(adopting: socket.descriptor, on: loop) {
                    connection, _ in
                    connection.write(ByteBuffer(string: "\(number)\r\n\r\n"))
                    connection.close()
                }
                listener.join(group) { count }
                return listener.address
            }.get()
            addresses.append(try #require(address))
        }
        var answers: [String] = []
        // A loop makes its offer with its first connection.
        for address in addresses + addresses {
            answers.append(try await RawClient.connect(to: address).receiveHead())
        }
        #expect(answers.suffix(2).allSatisfy { $0.hasPrefix("\(fullest)") }, "\(answers)")
        try await loops.shutdownGracefully()
    }
}
