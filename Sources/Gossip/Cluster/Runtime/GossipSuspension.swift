internal import Dispatch
internal import Synchronization

/// Stops a node's gossip while a new process tries to take over (docs/decisions/network.md#handover).
///
/// It blocks gossip's event loop, so this process neither reads nor sends nor votes. The new process
/// writes nothing before `GossipService.beginVoting`, and a vote is sent only after its write. So
/// either process can continue with the promises that it has.
package final class GossipSuspension: Sendable {
    package let inheritance: GossipInheritance
    private let ended = DispatchSemaphore(value: 0)
    private let isReplaced = Atomic(false)

    init(_ driver: GossipDriver) {
        let sockets = driver.transport.sockets
        let store = driver.store
        let members = driver.swim.table.entries.dropFirst().filter { $0.member.status.isPresent }
        inheritance = GossipInheritance(
            descriptors: [sockets.datagrams.descriptor, sockets.streams.descriptor]
                + (store.directory.map { [$0.lockDescriptor] } ?? []),
            instance: driver.swim.own.incarnation.instance,
            promises: store.directory == nil ? store.promisesInMemory.encode() : [],
            peers: members.prefix(GossipInheritance.peersMax).map(\.member.address))
    }

    /// Continues gossip. The new process MUST have been killed.
    package func resume() { ended.signal() }

    /// Ends gossip silently, because the new process is the node now.
    package func retire() {
        isReplaced.store(true, ordering: .releasing)
        ended.signal()
    }

    /// Blocks the driver's event loop until `resume` or `retire`.
    func block(_ driver: GossipDriver) {
        ended.wait()
        guard isReplaced.load(ordering: .acquiring) else {
            // Other members may already know the newer instance that the failed process announced.
            let failed = max(GossipStart.wallMicroseconds, inheritance.instance + 1)
            return driver.input { driver.swim.adoptNewerInstance(failed, now: $0) }
        }
        driver.store.queue.isHeld = true
        driver.close()
        driver.transport.sockets.closeSender()
        driver.store.directory?.closeLock()
    }
}
