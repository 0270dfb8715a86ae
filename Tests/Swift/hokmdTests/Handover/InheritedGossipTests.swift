import Core
import Glibc
import Logging
import NIOCore
import NIOPosix
import Testing

@testable import Gossip

@Suite struct InheritedGossipTests {
    private let log = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }

    @Test
    func
        `a new process without a state directory is the same voter, and stores no vote before the commit`()
        async throws
    {
        var options = GossipOptions(
            name: "b1", cluster: "hokm", listen: SeedAddress(host: "127.0.0.1", port: 0),
            keyring: try GoldenFiles.previous.keyring())
        let old = try await GossipService.start(options, log: log)
        await old.wait(within: .seconds(60)) { $0.view != nil }
        let view = try #require(old.snapshot.view)
        let suspension = try #require(await old.suspend())
        let lent = suspension.inheritance
        options.inheritance = GossipInheritance(
            descriptors: lent.descriptors.map { fcntl($0, F_DUPFD_CLOEXEC, 0) },
            instance: lent.instance, promises: lent.promises, peers: lent.peers)
        suspension.retire()
        await old.close()

        let start = try GossipStart(options, log: log) { _ in }
        defer { for descriptor in options.inheritance?.descriptors ?? [] { close(descriptor) } }
        #expect(
            start.promises.view?.lineage == view.lineage
                && start.sockets.address == old.boundAddress)
        #expect(start.configuration.instance > lent.instance)

        // A waiting write is replaced by the next one. So the first reports only if it was not held.
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        let written = loop.makePromise(of: String.self)
        loop.execute { [log] in
            let store = StateWriter(
                start, queue: DiskQueue(eventLoop: loop, pool: .singleton, log: log))
            for name in ["first", "second"] {
                store.queue.write(.promises, {}, report: { _ in written.succeed(name) })
            }
            store.queue.isHeld = false
        }
        #expect(try await written.futureResult.get() == "second")
    }
}
