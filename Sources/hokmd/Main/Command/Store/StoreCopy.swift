import StoreMessages
import Text

/// Reads all rows of a store page by page, to copy them or to compare them, and shows its progress.
struct StoreCopy {
    private let source: any StoreReader
    private let usage: StoreUsage

    private static let pageBytes = 2 << 20

    init(of source: any StoreReader) throws(StoreFailure) {
        self.source = source
        usage = try source.usage()
    }

    var summary: String {
        "\(Quantities.counted(usage.rooms, "room")) and \(usage.entries) orders and events"
    }

    func write(to target: ([StoreRow]) throws -> Void) throws {
        try forEachPage("copied") { _, page in try target(page) }
    }

    /// Throws unless both have the same rows, byte for byte.
    func compare(with target: any StoreReader) throws {
        try forEachPage("compared") { start, page in
            guard try target.rows(after: start, bytesMax: Self.pageBytes) == page else {
                throw StoreFailure("the two sides differ after the row \(start ?? .header)")
            }
        }
        // A row that was deleted by hand is missing on both sides, but the source still counts it.
        let copied = try target.usage()
        guard (copied.rooms, copied.entries) == (usage.rooms, usage.entries) else {
            throw StoreFailure(
                "the source should have \(summary), but has \(copied.rooms) and \(copied.entries)")
        }
    }

    /// The last page is empty.
    private func forEachPage(_ verb: String, _ body: (StoreRow.Key?, [StoreRow]) throws -> Void)
        throws
    {
        var start = StoreRow.Key?.none
        var count = 0
        var progress = ProgressLine()
        repeat {
            let page = try source.rows(after: start, bytesMax: Self.pageBytes)
            try body(start, page)
            start = page.last?.key
            count = count + page.count
            progress.show("\(verb) \(count) of \(max(count, usage.rooms + usage.entries)) rows")
        } while start != nil
    }
}
