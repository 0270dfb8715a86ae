internal import Core
internal import Logging
internal import NIOCore

/// Passes an operator's recovery to the view machine, and ends a node that was left out of one.
extension GossipDriver {
    /// How long a fenced node waits for its disk. Without the record, its next start is fenced too.
    private static let fenceWriteMax = TimeAmount.seconds(5)

    func recover(without lost: Set<NodeID>, promise: EventLoopPromise<View>) {
        guard recovery == nil else { return promise.fail(RecoveryRefusal.busy) }
        recovery = promise
        input { _ in viewInputs.append(.recover(lost: lost)) }
    }

    func finishRecovery(_ result: Result<View, any Error>) {
        recovery?.completeWith(result)
        recovery = nil
    }

    func fence(storing promises: Promises) {
        log.warning("fenced", metadata: ["reason": "the cluster was recovered without this node"])
        guard let state = store.directory else { return fail(.fenced) }
        eventLoop.scheduleTask(in: Self.fenceWriteMax) { [fail] in fail(.fenced) }
        store.queue.write(.promises) {
            try state.save(promises)
        } report: { [fail] _ in
            fail(.fenced)
        }
    }
}
