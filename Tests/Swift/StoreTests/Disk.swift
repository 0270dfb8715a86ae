import Glibc
import Platform
import Testing

@testable import Gossip
@testable import Store

/// A state directory, and a second folder for its backup.
final class Disk: Sendable {
    static let key = Key(bytes: [UInt8](repeating: 1, count: 32))!
    static let otherKey = Key(bytes: [UInt8](repeating: 2, count: 32))!
    static let keyring = Keyring(primary: key)

    let path = "/tmp/hokmd-store-\(UInt64.random(in: 0 ... .max))"
    var backup: String { path + "-backup" }
    var file: String { path + "/rooms.db" }
    var names: [String] { ((try? Folder.names(in: path)) ?? []).sorted() }

    init() throws {
        try Folder.make(path)
        try Folder.make(backup)
    }

    deinit {
        for folder in [path, backup] {
            Self.empty(folder)
            rmdir(folder)
        }
    }

    static func empty(_ folder: String) {
        for name in (try? Folder.names(in: folder)) ?? [] { remove("\(folder)/\(name)") }
    }

    /// Like `cp`, it overwrites existing files in place.
    static func copy(_ names: [String]? = nil, from source: String, to target: String) throws {
        for name in try names ?? Folder.names(in: source) {
            let bytes = try File.read("\(source)/\(name)", bytesMax: 64 << 20)
            try AtomicFile.put(bytes, in: "\(target)/\(name)")
        }
    }

    /// Waits for the next tick of the clock that gives files their times.
    func awaitNewFileTimes() {
        var (start, now) = (timespec(), timespec())
        clock_gettime(CLOCK_REALTIME, &start)
        repeat {
            clock_gettime(CLOCK_REALTIME_COARSE, &now)
        } while (now.tv_sec, now.tv_nsec)
            <= (start.tv_sec, start.tv_nsec)
    }

    /// One run of a node. If it is killed, the files stay as they were after its last write.
    @discardableResult
    func run(
        _ keyring: Keyring = keyring, isKilled: Bool = false, markerAgeMax: Duration = .seconds(60),
        _ body: (inout StoreSession) throws -> Void = { _ in }
    ) throws -> SealedStore.Contents {
        var session = StoreSession(directory: path, keyring: keyring, markerAgeMax: markerAgeMax)
        let contents = try session.open()
        try body(&session)
        if !isKilled { session.close() }
        return contents
    }

    /// Stores `SealedStore.Contents.sample`.
    func fill(isKilled: Bool = false) throws {
        try run(isKilled: isKilled) { try $0.store(.sample) }
    }

    func edit(_ statement: String) throws {
        let database = try Database(path: file)
        database.checkpointOnClose()
        try database.execute(statement)
    }

    /// Expects that the next run loads only `kept`, that it puts the file aside, and that the store then works again.
    func expectDiscarded(
        _ problem: StoreProblem, kept: SealedStore.Contents = .init(), keyring: Keyring = keyring,
        at place: SourceLocation = #_sourceLocation
    ) throws {
        let contents = try run(keyring) {
            try $0.store(.init(replacesAll: true, records: [(7, [7])]))
        }
        #expect(
            contents == .init(header: kept.header, records: kept.records, loss: problem),
            sourceLocation: place)
        #expect(names.contains("rooms.db.old"), sourceLocation: place)
        #expect(try run(keyring) == .init(records: [7: [7]]), sourceLocation: place)
    }
}

extension SealedStore.Contents {
    static let sample = Self(
        header: Array("header".utf8),
        records: [0: [], 1: Array("a room".utf8), .max: (0..<5_000).map { UInt8($0 % 251) }])
}

extension SealedStore.Change {
    static let sample = Self(
        replacesAll: true, header: SealedStore.Contents.sample.header,
        records: SealedStore.Contents.sample.records.map { ($0, $1) })

    static func rooms(_ keys: Range<UInt32>, bytes: Int = 1_000) -> Self {
        Self(records: keys.map { ($0, [UInt8](repeating: 1, count: bytes)) })
    }
}

extension StoreSession {
    /// What `SealedStore` does for a write.
    mutating func store(_ change: SealedStore.Change) throws(StoreProblem) {
        defer { maintain() }
        try write(change)
    }

    mutating func problem(of change: SealedStore.Change) -> StoreProblem? {
        do { try store(change) } catch { return error }
        return nil
    }
}
