import NIOCore
import NIOHTTP1
import NIOPosix
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Servers in an ECS task, with a mock of the task's metadata endpoint on loopback.
    @Suite struct TaskLimitsTests {
        /// - Parameter body: the mock's answer; nil for none.
        private func withServerInTask(
            answering body: String?, _ check: (ClusterNode) async throws -> Void
        ) async throws {
            let agent = try await ServerBootstrap(group: NIOSingletons.posixEventLoopGroup)
                .childChannelInitializer { channel in
                    channel.eventLoop.makeCompletedFuture {
                        try channel.pipeline.syncOperations.addHandlers(
                            ByteToMessageHandler(HTTPRequestDecoder()), MetadataHandler(body))
                    }
                }.bind(host: "127.0.0.1", port: 0).get()
            defer { agent.close(promise: nil) }
            let port = try #require(agent.localAddress?.port)
            let variable = "ECS_CONTAINER_METADATA_URI_V4=http://127.0.0.1:\(port)/v4/4f1c"
            let flags = [
                "--gossip", "127.0.0.1:0", "--link", "127.0.0.1:0", "--admin", "127.0.0.1:0",
            ]
            try await withCluster { add in
                let node = try await ClusterNode.start("s1", environment: [variable], flags)
                add(node)
                try await check(node)
            }
        }

        @Test func `a server takes its seats and its limits from its task`() async throws {
            let task = #"{"Limits": {"CPU": 0.25, "Memory": 512}}"#
            try await withServerInTask(answering: task) { node in
                #expect(node.hasLogged("capacity", "seats=19000", "limit=memory"))
                try await node.wait(forMetric: "hokmd_cpu_limit_cores", toBe: 0.25)
                try await node.wait(forMetric: "hokmd_memory_limit_bytes", toBe: 536_870_912)
            }
        }

        @Test(arguments: [nil, "<html>"] as [String?])
        func `a server starts although the endpoint is silent or invalid`(body: String?)
            async throws
        {
            try await withServerInTask(answering: body) { node in
                #expect(node.hasLogged("task limits unknown"))
            }
        }
    }
}

/// Answers the request for the task's metadata, and no other.
private final class MetadataHandler: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart

    private let body: String?

    init(_ body: String?) { self.body = body }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard case .head(let head) = unwrapInboundIn(data), head.uri == "/v4/4f1c/task", let body
        else { return }
        let response = "HTTP/1.1 200 OK\r\nContent-Length: \(body.utf8.count)\r\n\r\n\(body)"
        context.channel.writeAndFlush(ByteBuffer(string: response), promise: nil)
    }
}
