internal import Core
internal import Logging

/// Writes to the state directory without blocking the event loop.
final class StateWriter {
    /// Nil if the node keeps no state.
    let directory: StateDirectory?
    let queue: DiskQueue
    private let log: Logger
    private var savedInstance: UInt64
    /// The latest promises. Without a directory, a new process inherits these.
    var promisesInMemory: Promises

    init(_ start: GossipStart, queue: DiskQueue) {
        directory = start.state
        self.queue = queue
        log = start.log
        savedInstance = start.configuration.instance
        promisesInMemory = start.promises
        queue.isHeld = start.options.inheritance != nil
    }

    func save(instance: UInt64) {
        guard instance != savedInstance, let directory else { return }
        savedInstance = instance
        queue.write(.instance, { try directory.save(instance: instance) }, report: logFailure)
    }

    func save(peers: [Address], names: [String]) {
        guard let directory else { return }
        queue.write(.peers, { try directory.save(peers: peers, names: names) }, report: logFailure)
    }

    private func logFailure(_ error: (any Error)?) {
        if let error { log.error("state not written", metadata: ["reason": "\(error)"]) }
    }
}
