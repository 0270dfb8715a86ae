import Keys
import StoreMessages
import StorePostgres
import TestSupport
import TimeLiterals

/// An implementation of the store, as far as all have it in common.
struct Subject {
    let contents: any StoreContents
    /// Nil in memory.
    let reader: (any StoreReader)?
    let rows: (StoreRow.Key?, _ bytesMax: Int) throws -> [StoreRow]
    let position: () throws -> StorePosition?
    let write: (StoreBatch) throws -> Void

    init(_ storage: any ReplicaStorage) {
        (contents, reader, rows) = (storage, storage as? any StoreReader, storage.rows)
        position = { try storage.state().position }
        write = { try storage.write([$0], keepsLog: true) }
    }

    /// It keeps the server running.
    init(_ store: PostgresStore, in database: TestDatabase) {
        (contents, reader, rows) = (store, PostgresReader(store), PostgresReader(store).rows)
        position = { try withExtendedLifetime(database) { try store.inspect().position } }
        write = { try store.write($0) }
    }

    var all: [StoreRow] { get throws { try rows(nil, .max) } }

    func append(_ rows: [StoreRow]) throws {
        let base = try position()
        try write(StoreBatch(base: base, position: .at((base?.number ?? 0) + 1), rows: rows))
    }
}

extension TestDatabase {
    /// A new connection with a claim.
    func open(_ key: Key = Disk.key, sizeMax: Int = 1 << 30) throws -> PostgresStore {
        let session = PostgresSession(
            try PostgresURL(PostgresURL.read(urlFile)), timeLimit: .seconds(60))
        let store = PostgresStore(session, sizeMax: sizeMax, keyring: Keyring(primary: key))
        try store.acquireAgain()
        return store
    }
}

extension PostgresStore {
    func acquireAgain() throws {
        _ = try acquire(for: DatabaseOwner(lineage: 1 << 63, view: 3), from: inspect().owner)
    }
}
