internal import Calls
internal import Core
internal import StoreMessages
internal import StoreRuntime

/// The answer to `GET /v1/backup`: some of the store's revocations and entries, in the order of their keys.
///
/// The pages need no common snapshot. An entry only ever advances, from an order to a delivered result, and
/// depends on no other. So a backup has all that was committed before its first page.
package struct BackupPage: CallAnswer, Codable {
    /// An encoded list of `StoreRow`s, in URL-safe base64.
    package var rows: String
    package var count: Int
    /// About how many rows all pages have.
    package var total: Int
    /// Nil on the last page, which is empty.
    package var cursor: String?

    /// With the largest entry, an encoded page still fits into an answer.
    private static let bytesMax = 112 << 10

    init(of store: StoreService, after cursor: String?) async throws {
        // Rooms are left out: in a restored cluster, one that has ended since would end again.
        let start = try cursor.map(Self.key) ?? .room(.max)
        let (page, total) = try await store.committed {
            try await store.read { reader throws(StoreFailure) in
                (try reader.rows(after: start, bytesMax: Self.bytesMax), try reader.usage().entries)
            }
        }
        rows = Self.text(page)
        count = page.count
        self.total = total
        self.cursor = page.last.map { Self.text($0.key) }
    }

    private static func text(_ value: some WireValue) -> String {
        var writer = WireWriter()
        value.write(to: &writer)
        return Base64URL.encode(writer.bytes)
    }

    private static func key(_ cursor: String) throws(AdminRefusal) -> StoreRow.Key {
        let bytes = Base64URL.decode(cursor) ?? []
        var reader = WireReader(bytes.span.bytes)
        guard let key = try? StoreRow.Key(from: &reader), key > .room(.max) else {
            throw AdminRefusal(.invalid, "cursor must come from an earlier answer")
        }
        return key
    }
}
