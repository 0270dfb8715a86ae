internal import Core
internal import Game
internal import Keys
internal import MemoryStore
internal import Simulation
internal import StoreMessages
internal import StoreReplication

/// Stands in for PostgreSQL with a synchronous standby. It loses nothing, so the oracle excuses no loss.
final class SimulatedDatabase {
    fileprivate let storage = MemoryStorage()
    fileprivate var owner = DatabaseOwner()
    fileprivate var token = 0
    /// Writes that their nodes have given up, and that are still on their way.
    fileprivate var lateWrites: [(batch: StoreBatch, token: Int)] = []
    fileprivate unowned let run: StoreRun

    init(in run: StoreRun) {
        self.run = run
        storage.entryBytesMax = run.sizes.entries
    }

    fileprivate var state: DatabaseState {
        DatabaseState(owner: owner, position: storage.contents.state.position)
    }

    fileprivate func write(_ batch: StoreBatch, token: Int) throws(StoreFailure) {
        guard token == self.token else { throw .fenced }
        try storage.write([batch], keepsLog: false)
        self.token += 1
        for machine in ["database", "standby"] {
            run.disks.written(storage.contents.entries.values.lazy.map(\.entry), on: machine)
        }
    }
}

/// One process's connection to the `SimulatedDatabase`. The faults of the node's disk hit it instead.
final class SimulatedConnection: SharedStorage {
    private let database: SimulatedDatabase
    private unowned let file: SimulatedReplica
    private var random: Randomness
    private var ownership: (token: Int, state: DatabaseState)?

    init(to database: SimulatedDatabase, of file: SimulatedReplica, seed: UInt64) {
        self.database = database
        self.file = file
        random = Randomness(seed: seed)
    }

    var owned: DatabaseState? { ownership?.state }

    func inspect() throws(StoreFailure) -> DatabaseState {
        try transmit(lossChance: 0.2)
        if ownership?.token != database.token { ownership = nil }
        return database.state
    }

    func acquire(for owner: DatabaseOwner, from former: DatabaseOwner) throws(StoreFailure)
        -> DatabaseState
    {
        ownership = nil
        try transmit(lossChance: 0.1)
        guard database.owner == former else { throw .fenced }
        database.owner = owner
        database.token += 1
        try transmit(lossChance: 0.1)
        ownership = (database.token, database.state)
        return database.state
    }

    func write(_ batch: StoreBatch) throws(StoreFailure) {
        guard let token = ownership.take()?.token else { throw .fenced }
        guard file.condition != .full else { throw StoreFailure("the database is full") }
        do { try transmit(lossChance: 0.2) } catch {
            database.lateWrites.append((batch, token))
            database.run.count("late_write")
            throw error
        }
        try database.write(batch, token: token)
        do { try transmit(lossChance: 0.2) } catch {
            database.run.count("lost_answer")
            throw error
        }
        ownership = (database.token, database.state)
    }

    func confirm() throws(StoreFailure) { _ = try rows }
    func prefetch(_ keys: [StoreRow.Key]) throws(StoreFailure) { try confirm() }
    func unreadableRooms() -> [RoomID] { [] }

    func header() throws(StoreFailure) -> StoreHeader { try rows.header() }
    func usage() throws(StoreFailure) -> StoreUsage { try rows.usage() }
    func room(_ code: RoomID) throws(StoreFailure) -> SavedRoom? { try rows.room(code) }
    func roomCodes() throws(StoreFailure) -> [RoomID] { try rows.roomCodes() }
    func entry(_ key: String) throws(StoreFailure) -> StoredEntry? { try rows.entry(key) }

    func revocation(of user: UInt64) throws(StoreFailure) -> Revocation? {
        try rows.revocation(of: user)
    }

    func orders(after key: String, limit: Int) throws(StoreFailure) -> [SiteEntry] {
        try rows.orders(after: key, limit: limit)
    }

    func schedule(limit: Int) throws(StoreFailure) -> [(key: String, due: ScheduleTime)] {
        try rows.schedule(limit: limit)
    }

    func oldest(_ stage: StoredEntry.Stage, before: StoreTime, limit: Int) throws(StoreFailure)
        -> [StoredEntry]
    {
        try rows.oldest(stage, before: before, limit: limit)
    }

    private var rows: MemoryStorage {
        get throws(StoreFailure) {
            try transmit(lossChance: 0.02)
            guard ownership?.token == database.token else {
                database.run.count("fenced")
                throw .fenced
            }
            return database.storage
        }
    }

    /// A late write may arrive before any message.
    private func transmit(lossChance: Double) throws(StoreFailure) {
        if !database.lateWrites.isEmpty, random.chance(0.3) {
            let late = database.lateWrites.removeFirst()
            try? database.write(late.batch, token: late.token)
        }
        guard file.condition == .flaky, random.chance(lossChance) else { return }
        throw StoreFailure("the connection is lost")
    }
}

extension StoreFailure {
    fileprivate static let fenced = StoreFailure("another primary has claimed the database")
}
