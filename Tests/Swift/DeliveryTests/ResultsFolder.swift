import Core
import Game
import Glibc
import Logging
import Platform
import Store

@testable import Delivery

/// A state directory for one test.
final class ResultsFolder: Sendable {
    static let quiet = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }

    let path = "/tmp/hokmd-results-\(UInt64.random(in: 0 ... .max))"
    var file: String { path + "/results.db" }
    var names: [String] { ((try? Folder.names(in: path)) ?? []).sorted() }

    init() throws { try Folder.make(path) }

    deinit {
        for name in names { remove("\(path)/\(name)") }
        rmdir(path)
    }

    func open(sizeMax: Int = 1 << 30) -> StoredLedger {
        let storage = StoredLedger(folder: path, sizeMax: sizeMax)
        _ = storage.open()
        storage.hasWebhook = true
        return storage
    }

    /// Stores the entries, and closes the file.
    func fill(_ entries: [SiteEntry]) throws {
        let storage = open()
        try storage.store(entries)
        storage.file.close()
    }

    func contents() throws -> [UInt8] { try File.read(file, bytesMax: 1 << 24) }

    func edit(_ statement: String) throws {
        let database = try Database(path: file)
        database.checkpointOnClose()
        try database.execute(statement)
    }
}

extension SiteEntry {
    static let sampleTime: UInt64 = 1_800_000_000

    /// An order, if `event` is nil.
    static func sample(
        _ key: String, _ event: WebhookEvent? = .matchEnded, time: UInt64 = sampleTime,
        isDelivered: Bool = false, bytes: Int = 2_000
    ) -> SiteEntry {
        var entry = SiteEntry(
            key: key, event: event, webhookID: "msg_\(key)", room: RoomCode(number: 7),
            digest: .max,
            fingerprint: 1 << 63, time: time, ref: [], data: Array(repeating: 0x31, count: bytes))
        entry.isDelivered = isDelivered
        return entry
    }
}

extension StoredLedger {
    /// Commits the entries. Undelivered events are due.
    func store(_ entries: [SiteEntry]) throws(StoreFailure) {
        for entry in entries { try put(entry, due: entry.isOrder || entry.isDelivered ? nil : 1) }
        try commit()
    }

    func setClocks(_ system: Int64, steady: Int64? = nil) {
        readClocks = { ClockReading(system: system, steady: steady ?? system) }
    }

    func prune() throws(StoreFailure) -> Int { try LedgerUpkeep(self).prune() ?? 0 }

    var keys: [String] {
        get throws(StoreFailure) { try changes(after: 0, limit: .max).map(\.1.key).sorted() }
    }
}
