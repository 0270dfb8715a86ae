import Core
import MemoryStore
import StoreMessages
import StoreReplication
import TestSupport
import Testing

@Suite struct StorageContractTests {
    enum Kind {
        case memory, file, postgres

        /// These also have a log and a draft.
        static let replicas = [memory, file]
        static let ofThisTier = Tier.check.isIncluded ? replicas + [postgres] : replicas
    }

    private let disk: Disk

    init() throws { disk = try Disk() }

    /// Its log has 16 KB.
    private func make(_ kind: Kind) -> any ReplicaStorage {
        let memory = MemoryStorage()
        memory.logBytesMax = 16 << 10
        return kind == .memory ? memory : disk.open(sizeMax: 128 << 10)
    }

    private func subject(_ kind: Kind) throws -> Subject {
        guard kind == .postgres else { return Subject(make(kind)) }
        let database = try TestDatabase()
        return Subject(try database.open(), in: database)
    }

    @Test(arguments: Kind.ofThisTier)
    func `queries return the rows in their order`(kind: Kind) throws {
        let subject = try subject(kind)
        defer { withExtendedLifetime(subject) {} }
        let storage = subject.contents
        #expect(try subject.position() == nil)
        #expect(try subject.all == [.header(StoreHeader())])
        try subject.append(StoreRow.sample.reversed())
        #expect(try subject.all == StoreRow.sample)
        #expect(try subject.rows(.room(9), 1).map(\.key) == [.entry("/e")])
        #expect(try storage.orders(after: "", limit: 9).map(\.key) == ["a"])
        #expect(try storage.schedule(limit: 9).map(\.key) == ["/e", "b"])
        #expect(try storage.oldest(.scheduled, before: 4, limit: 9).map(\.entry.key) == ["b"])
        let usage = try storage.usage()
        #expect(
            [usage.rooms, usage.entries, usage.undelivered, usage.undeliveredStakes] == [
                2, 4, 2, 1,
            ])
    }

    @Test(arguments: Kind.ofThisTier)
    func `a batch applies only to its base, and its last row of a key wins`(kind: Kind) throws {
        let subject = try subject(kind)
        try subject.append([.room(1), .entry("a", .order), .room(1, bytes: 5), .entry("a", nil)])
        for base in [nil, StorePosition.at(1, view: 2), .at(2)] {
            #expect(throws: StoreFailure.self) {
                try subject.write(StoreBatch(base: base, position: .at(2), rows: [.room(2)]))
            }
        }
        #expect(try subject.all == [.header(StoreHeader()), .room(1, bytes: 5)])
        #expect(try subject.contents.usage().rooms == 1 && subject.position() == .at(1))
    }

    @Test(arguments: Kind.replicas) func `batches with a gap change nothing`(kind: Kind) throws {
        let storage = make(kind)
        let batches = [nil, StorePosition.at(5)].map {
            StoreBatch(base: $0, position: .at(1), rows: [.room(1)])
        }
        #expect(throws: StoreFailure.self) { try storage.write(batches, keepsLog: true) }
        #expect(try storage.state() == DiskState())
    }

    @Test(arguments: Kind.replicas) func `the log is bounded, and has the latest batch`(kind: Kind)
        throws
    {
        let storage = make(kind)
        for code: UInt32 in 1...6 { try storage.append([.room(code, bytes: 5_000)]) }
        #expect(
            try (2...6).map { try storage.logged(after: $0) } == [
                nil, [4, 5, 6], [5, 6], [6], nil,
            ])
        #expect(try storage.logged(after: 3, bytesMax: 6_000) == [4, 5])
        #expect(try storage.batches(after: .at(4, view: 2), bytesMax: 1) == nil)
        try storage.append([.entry("a", .settled, bytes: 30_000)])
        #expect(try (5...6).map { try storage.logged(after: $0) } == [nil, [7]])
        try storage.append([], keepsLog: false)
        #expect(try (6...7).map { try storage.logged(after: $0) } == [nil, nil])
    }

    @Test(arguments: Kind.replicas) func `a draft shows only when it is installed`(kind: Kind)
        throws
    {
        let storage = make(kind)
        try storage.writeDraft([.room(2)], begins: true)
        for _ in 1...2 { try storage.append([.room(1)]) }
        #expect(throws: StoreFailure.noDraft) { try storage.writeDraft([], begins: false) }
        #expect(throws: StoreFailure.noDraft) { try storage.installDraft(at: .at(8)) }
        try storage.writeDraft([.room(3)], begins: true)
        try storage.writeDraft([], begins: true)
        try storage.writeDraft(StoreRow.sample, begins: false)
        #expect(try storage.roomCodes().map(\.number) == [1])
        try storage.installDraft(at: .at(8))
        #expect(try storage.all == StoreRow.sample)
        #expect(try storage.state() == DiskState(position: .at(8)))
        #expect(try storage.logged(after: 1) == nil)
    }

    @Test func `simulated damage leaves what a salvage leaves`() throws {
        try disk.fill()
        try disk.edit(
            "UPDATE rooms SET value = x'00' WHERE id = 9; DELETE FROM entries WHERE key = 'b'")
        let (file, memory) = (disk.open(), MemoryStorage())
        for _ in 1...2 { try memory.append(StoreRow.sample) }
        memory.contents.damage(stamp: try #require(try file.state().position).stamp) {
            $0 != .room(9) && $0 != .entry("b")
        }
        #expect(try memory.state() == file.state())
        #expect(try memory.all == file.all)
        #expect(try memory.logged(after: 1) == nil)
    }

    @Test func `both storages agree after random operations`() throws {
        let (seed, memory) = (testSeed(), MemoryStorage())
        var (random, file) = (SplitMix64(seed: seed), disk.open())
        memory.entryBytesMax = try -file.usage().excessBytes
        func draw(_ count: Int) -> Int { .random(in: 0..<count, using: &random) }
        func stage() -> StoredEntry.Stage { .init(rawValue: UInt8(draw(4)))! }
        func key() -> String { ["/", "A", "a"][draw(3)] + String(draw(12)) }
        func row() -> StoreRow {
            switch draw(9) {
            case 0: StoreRow.sample[0]
            case 1: .room(RoomID(number: UInt32(draw(30)))!, nil)
            case 2: .entry(key(), nil)
            case 3, 4, 5: .room(UInt32(draw(30)), bytes: draw(3_000))
            default: .entry(key(), stage(), at: Int64(draw(9)), bytes: draw(12_000))
            }
        }
        func compare(
            at place: SourceLocation = #_sourceLocation,
            _ query: (any ReplicaStorage) throws -> some Equatable
        ) throws {
            let isEqual = try query(file) == query(memory)
            try #require(isEqual, "SEED=\(seed)", sourceLocation: place)
        }
        for number in 1...Rounds.share(of: UInt64(2_000)) {
            let (rows, action) = ((0..<draw(8)).map { _ in row() }, draw(40))
            for storage: any ReplicaStorage in [file, memory] {
                try action == 0
                    ? storage.resync(rows, at: .at(number))
                    : storage.append(rows, keepsLog: action != 1)
            }
            if action == 2 { file.close() } else { file.maintain() }
            if action == 3 { file = disk.open() }
            let (key, limit, stage, start) = (key(), draw(9), stage(), row().key)
            try compare { try $0.state() }
            try compare { try $0.header() }
            try compare { try $0.usage() }
            try compare { try $0.roomCodes() }
            try compare { try $0.room(RoomID(number: UInt32(limit))!) }
            try compare { try $0.entry(key) }
            try compare { try $0.orders(after: key, limit: limit) }
            try compare { try $0.schedule(limit: limit).map { "\($0.key) \($0.due)" } }
            try compare { try $0.oldest(stage, before: 6, limit: limit) }
            try compare { try $0.rows(after: start, bytesMax: limit * 9_000) }
            try compare {
                try $0.batches(after: .at(number - min(number, UInt64(limit))), bytesMax: 30_000)
            }
        }
    }
}
