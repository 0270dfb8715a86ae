internal import Dispatch
public import Gossip
internal import Synchronization

/// Keeps a header and numbered records in `rooms.db`, sealed with the cluster's key.
///
/// The methods return at once. Their work and their completions run in order on a background
/// thread, and each completion is called exactly once.
public final class SealedStore: Sendable {
    public struct Contents: Sendable, Equatable {
        public var header: [UInt8]?
        public var records: [UInt32: [UInt8]] = [:]
        /// Why the stored file was renamed to `rooms.db.old` instead of being loaded.
        public var discarded: StoreProblem?
    }

    /// One transaction.
    public struct Change: Sendable {
        /// Whether the header and all records are deleted first.
        public var replacesAll: Bool
        /// Nil keeps the stored header.
        public var header: [UInt8]?
        /// They apply in order. A value of nil deletes the record.
        public var records: [(key: UInt32, value: [UInt8]?)]

        public init(
            replacesAll: Bool = false, header: [UInt8]? = nil,
            records: [(key: UInt32, value: [UInt8]?)] = []
        ) {
            self.replacesAll = replacesAll
            self.header = header
            self.records = records
        }
    }

    private static let lockRetryInterval = DispatchTimeInterval.milliseconds(10)

    private let queue = DispatchQueue(label: "store")
    private let session: Mutex<StoreSession>
    private let closing = DispatchSemaphore(value: 0)
    private let size = Atomic(0)

    public init(directory: String, keyring: Keyring) {
        session = Mutex(StoreSession(directory: directory, keyring: keyring))
    }

    /// Deletes the store of a node that runs without it, since it becomes outdated. This blocks.
    public static func discard(directory: String) {
        try? StoreFolder(path: directory).invalidate()
    }

    /// The size of the database with its write-ahead log.
    public var sizeBytes: Int { size.load(ordering: .relaxed) }

    /// Loads all records or none. Call it once, after gossip has started in the directory.
    ///
    /// It waits while another process has the store. `close` ends the wait with empty contents.
    public func open(completion: @escaping @Sendable (Contents) -> Void) {
        queue.async { [self] in
            repeat {
                if let contents = withSession({ $0.open() }) { return completion(contents) }
            } while closing.wait(timeout: .now() + Self.lockRetryInterval) == .timedOut
            completion(Contents())
        }
    }

    /// Completes when the disk has the change, with the time that this took.
    ///
    /// A failure deletes the file. Writes then fail until one with `replacesAll` creates it anew.
    public func write(
        _ change: Change, completion: @escaping @Sendable (Result<Duration, StoreProblem>) -> Void
    ) {
        queue.async { [self] in
            let start = ContinuousClock.now
            do throws(StoreProblem) {
                try withSession { session throws(StoreProblem) in try session.write(change) }
                completion(.success(start.duration(to: .now)))
            } catch { completion(.failure(error)) }
            withSession { $0.maintain() }
        }
    }

    /// Seals everything again if the primary key has changed.
    public func use(_ keyring: Keyring) {
        queue.async { [self] in withSession { $0.use(keyring) } }
    }

    /// Leaves the store to the next process, after the pending writes. Later writes fail.
    public func close(completion: @escaping @Sendable () -> Void) {
        closing.signal()
        queue.async { [self] in
            withSession { $0.close() }
            completion()
        }
    }

    private func withSession<Value: Sendable, Failure>(
        _ body: (inout StoreSession) throws(Failure) -> Value
    ) throws(Failure) -> Value {
        try session.withLock { session throws(Failure) in
            defer { size.store(session.sizeBytes, ordering: .relaxed) }
            return try body(&session)
        }
    }
}
