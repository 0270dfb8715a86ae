internal import Core
internal import Keys
internal import StoreMessages

/// Seals and opens the rooms of a database.
///
/// It keeps each key that the process has had, because a key may leave the keyring while the database is down.
struct RoomCiphers {
    /// One cipher for each cluster key. The first one belongs to the active key.
    private var ciphers: [RecordCipher] = []

    /// What the records of each key begin with, in the same order.
    var prefixes: [[UInt8]] { ciphers.map(\.prefix) }

    mutating func use(_ keyring: Keyring) {
        for cipher in (keyring.keys + [keyring.primary]).compactMap({ try? RecordCipher($0) }) {
            ciphers = [cipher] + ciphers.filter { $0.keyID != cipher.keyID }
        }
    }

    mutating func seal(_ room: SavedRoom, of code: RoomID) throws(StoreFailure) -> [UInt8] {
        guard !ciphers.isEmpty else { throw DatabaseObjection.otherKey.failure }
        return ciphers[0].seal(room.plainBytes, row: Int64(code.number))
    }

    func open(_ sealed: [UInt8], of code: RoomID) throws(StoreFailure) -> SavedRoom {
        guard let cipher = ciphers.first(where: { sealed.starts(with: $0.prefix) }) else {
            throw DatabaseObjection.otherKey.failure
        }
        let room = sealed.withUnsafeBytes {
            try? SavedRoom(plain: cipher.open($0, row: Int64(code.number)))
        }
        guard let room else { throw .damaged("rooms", "\(code.number)") }
        return room
    }
}

extension RoomID {
    /// Decodes the first column.
    init(_ row: PostgresRow) throws(StoreFailure) {
        guard let code = UInt32(exactly: row.bits(0)).flatMap(RoomID.init(number:)) else {
            throw .damaged("rooms", "\(row.integer(0))")
        }
        self = code
    }
}
