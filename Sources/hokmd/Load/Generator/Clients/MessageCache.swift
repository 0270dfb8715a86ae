internal import Glibc
internal import JSON

/// Parses a message once for all players of a table, who get the same bytes at about the same time.
struct MessageCache {
    private struct Entry {
        var bytes: [UInt8] = []
        var message = JSONValue.null
    }

    /// More than the tables whose messages are on their way at one moment.
    private var entries = [Entry](repeating: Entry(), count: 251)

    /// Shorter messages are replies, which only one player gets.
    private static let sharedBytesMin = 64

    /// Returns `null` for bytes that are no JSON.
    mutating func parse(_ bytes: UnsafeRawBufferPointer, at table: Int) -> JSONValue {
        var parsed: JSONValue { (try? JSONValue.parse(bytes.bytes)) ?? .null }
        guard bytes.count >= Self.sharedBytesMin, let start = bytes.baseAddress else {
            return parsed
        }
        let slot = table % entries.count
        if entries[slot].bytes.count != bytes.count
            || memcmp(entries[slot].bytes, start, bytes.count) != 0
        {
            entries[slot] = Entry(bytes: Array(bytes), message: parsed)
        }
        return entries[slot].message
    }
}
