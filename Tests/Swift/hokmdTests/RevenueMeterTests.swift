import Core
import Glibc
import Keys
import Platform
import Scaler
import StoreMessages
import StoreSQLite
import Synchronization
import Testing

@testable import NodeAdmin
@testable import StoreRuntime
@testable import hokmd

@Suite final class RevenueMeterTests {
    private let folder = "/tmp/hokmd-revenue-\(UInt64.random(in: 0 ... .max))"
    private let file: SharedFile
    private let now = SystemClock.seconds
    private var meter = RevenueMeter(field: "price.fee")

    init() throws {
        try #require(mkdir(folder, 0o700) == 0)
        file = SharedFile(in: folder)
    }

    deinit {
        for name in (try? Folder.names(in: folder)) ?? [] { unlink("\(folder)/\(name)") }
        rmdir(folder)
    }

    private func store(
        _ keys: [String], _ reason: String = "completed", fee: String = "2", winner: String = "0",
        age: Int64 = 0
    ) async throws {
        let data = #"{"ref":{"price":{"fee":\#(fee)}},"reason":"\#(reason)","winner":\#(winner)}"#
        let entries = keys.map {
            SiteEntry(
                key: $0, event: .matchEnded, webhookID: $0, room: nil, digest: 1, fingerprint: 1,
                time: UInt64(now - age), ref: [], data: Array(data.utf8))
        }
        try file.add(entries)
    }

    private func totals(within time: Duration = .seconds(600)) async throws -> ResultTotals? {
        try await meter.totals(in: file, now: now, until: .now + time)
    }

    @Test func `results of the week earn if they have a winner and an amount`() async throws {
        try await store(["number"], fee: "2.5")
        try await store(["text"], fee: #""10""#, age: 6 * 86_400)
        try await store(["forfeit"], "forfeit", fee: "100")
        try await store(["cancelled"], "cancelled", winner: "null")
        try await store(["old"], age: 7 * 86_400 + 60)
        for fee in ["null", #""nan""#, "1e308", "[1]"] { try await store([fee], fee: fee) }
        let totals = try #require(await totals())
        #expect(totals.amount == 112.5 && totals.completed == 6)
        #expect(totals.completedWithoutAmount == 4)
    }

    @Test func `a result counts once, also if it is stored again or late`() async throws {
        try await store((0..<450).map { "m\($0)" }, age: 3_600)
        #expect(try await totals(within: .zero) == nil)
        #expect(try await totals()?.amount == 900)
        try await store(["m7"], age: 3_600)
        #expect(try await totals(within: .zero)?.amount == 900)
        try await store(["late"], age: 3_600)
        #expect(try await totals()?.amount == 902)
    }

    @Test func `the estimate stays only for completed matches without an amount`() throws {
        let json = #"{"source":"s","revenue_per_1000_matches":500,"revenue_week":9,"days":[]}"#
        var (counted, unknown) = (
            try CostsReport(json: Array(json.utf8)), try CostsReport(json: Array(json.utf8))
        )
        var totals = ResultTotals()
        (totals.amount, totals.completed, totals.completedWithoutAmount) = (7, 4, 2)
        counted.replaceEstimate(by: totals)
        #expect(counted.revenueWeek == 8 && counted.revenuePer1000Matches == 2_000)
        unknown.replaceEstimate(by: nil)
        #expect(unknown.revenueWeek == nil && unknown.revenuePer1000Matches == nil)
    }
}

/// A replica's file without a cluster.
private final class SharedFile: StoreReading {
    private let file: Mutex<ReplicaFile>

    init(in folder: String) {
        let key = Key(bytes: [UInt8](repeating: 1, count: 32))!
        file = Mutex(ReplicaFile(folder: folder, sizeMax: 64 << 20, keyring: Keyring(primary: key)))
    }

    func add(_ entries: [SiteEntry]) throws {
        try file.withLock { file in
            let base = try file.state().position
            let position = StorePosition(
                lineage: 1, view: 1, number: (base?.number ?? 0) + 1, stamp: 1)
            let rows = entries.map {
                StoreRow.entry(
                    $0.key, StoredEntry($0, storedAt: StoreTime(milliseconds: 0), due: nil))
            }
            try file.write(
                [StoreBatch(base: base, position: position, rows: rows)], keepsLog: false)
        }
    }

    func read<Value: Sendable>(
        _ body: @escaping @Sendable (any StoreReader) throws(StoreFailure) -> Value
    ) async throws -> Value {
        try file.withLock { try body($0) }
    }
}
