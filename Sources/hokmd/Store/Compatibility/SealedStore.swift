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
        /// Why some or all of the stored records are missing. The next write must then replace all.
        public var loss: StoreProblem?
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

    /// The old process of a handover closes the store within milliseconds.
    private static let lockRetryInterval = DispatchTimeInterval.milliseconds(10)
    private static let retryInterval = DispatchTimeInterval.seconds(1)

    private let queue = DispatchQueue(label: "store")
    private let session: Mutex<StoreSession>
    private let closing = DispatchSemaphore(value: 0)
    private let size = Atomic(0)

    public init(directory: String, keyring: Keyring) {
        session = Mutex(StoreSession(directory: directory, keyring: keyring))
    }

    /// The number of rooms that a node with these keys would load. It throws if that node would
    /// have to wait. This blocks, and changes no record.
    public static func countRooms(in directory: String, keyring: Keyring) throws(StoreProblem)
        -> Int
    {
        try StoreSession(directory: directory, keyring: keyring).countRooms()
    }

    /// Whether an operator has declared that this copy of a directory replaces the original.
    public static func isMoved(_ directory: String) -> Bool {
        (try? StoreFolder(path: directory))?.isMoved ?? false
    }

    /// Puts the store of a node aside that will not continue it. This blocks, also while another
    /// process has the store.
    public static func putAside(in directory: String) throws(StoreProblem) {
        guard let folder = try? StoreFolder(path: directory) else { return }
        folder.waitForLock()
        try folder.database.putAside()
    }

    /// The size of the database with its write-ahead log.
    public var sizeBytes: Int { size.load(ordering: .relaxed) }

    /// Loads the records. Call it once, after gossip has started in the directory.
    ///
    /// It waits while the file can't be read. `close` ends the wait with empty contents.
    ///
    /// - Parameter waiting: receives the reason for each wait, other than a lock.
    public func open(
        waiting: @escaping @Sendable (StoreProblem) -> Void = { _ in },
        completion: @escaping @Sendable (Contents) -> Void
    ) {
        queue.async { [self] in
            var pause: DispatchTimeInterval
            repeat {
                do throws(StoreProblem) {
                    return completion(
                        try withSession { session throws(StoreProblem) in try session.open() })
                } catch {
                    if error != .locked { waiting(error) }
                    pause = error == .locked ? Self.lockRetryInterval : Self.retryInterval
                }
            } while closing.wait(timeout: .now() + pause) == .timedOut
            completion(Contents())
        }
    }

    /// Has the present file put aside by the next write, which must replace all records.
    public func retireFile() { queue.async { [self] in withSession { $0.retireFile() } } }

    /// Puts the file aside, open or not, and completes with whether it has moved one. The next write
    /// must replace all records.
    public func putAside(completion: @escaping @Sendable (Bool) -> Void) {
        queue.async { [self] in completion(withSession { (try? $0.putAside()) ?? false }) }
    }

    /// Completes when the disk has the change, with the time that this took.
    ///
    /// A failure keeps all earlier changes. The next write must then have `replacesAll`.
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
