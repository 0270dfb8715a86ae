package import Core
internal import Glibc
package import Keys
internal import NIOCore
internal import NIOPosix
internal import Platform

/// Finds out by TCP whether a member of a cluster runs at an address. It changes nothing there.
package enum NodeProbe {
    package enum Answer: Equatable {
        case node(String, isWithoutCluster: Bool)
        /// A process has closed the connection, as a member with another key does.
        case refusal
    }

    /// For commands. It blocks, and leaves out the addresses at which nothing answers.
    package static func answers(at addresses: Set<Address>, cluster: String, keyring: Keyring)
        -> [Address: Answer]
    {
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        let limit = TimeAmount(SeedInquiry.answerMax)
        var generator = Randomness.system()
        let packet = VersionNotice(node: "probe", release: "")
            .sealed(cluster: cluster, key: keyring.primary, using: &generator)
        let replies = addresses.map {
            ($0, RequestHandler.send(packet, to: $0.socketAddress, on: loop, limit: limit))
        }
        var answers: [Address: Answer] = [:]
        for (address, reply) in replies {
            do {
                let notice = VersionNotice.open(
                    try reply.wait(), cluster: cluster, keyring: keyring)?.notice
                answers[address] =
                    notice.map { .node($0.node, isWithoutCluster: $0.isWithoutCluster) } ?? .refusal
            } catch { if RequestHandler.isRefusal(error) { answers[address] = .refusal } }
        }
        return answers
    }

    /// A ping with a random sender id, which any member answers with a challenge.
    static func packet(cluster: String, key: Key) -> [UInt8] {
        var generator = Randomness.system()
        var writer = WireWriter()
        Message.ping(token: generator.next(), target: nil, hash: 0, introduces: false)
            .encode(into: &writer)
        let header = PacketHeader(
            keyID: key.id, sender: NodeID(rawValue: generator.next()), instance: 1, sequence: 1)
        var packet: [UInt8] = []
        var cipher = PacketCipher(cluster: cluster)
        cipher.seal(writer.bytes, header: header, key: key, using: &generator, into: &packet)
        return packet
    }
}
