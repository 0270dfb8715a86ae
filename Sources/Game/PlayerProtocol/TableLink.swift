package import Core
package import Game

/// The secret in the link of a friends' table. It names the table for ever, although no node stores
/// anything while the table has no room: the room's code derives from it.
///
/// It begins with the code of the table's first room, so that the table stays in its region. The
/// rest tells that room from a stranger's with the same code.
package struct TableLink: Hashable, Sendable, CustomStringConvertible {
    /// The code, and two more for their 60 random bits.
    private let parts: [RoomCode]

    private static let partCount = 3
    /// The bits of a code that do not name a region.
    private static let placeMask: UInt32 = (1 << 25) - 1

    /// The link of a new table. It does not reveal `instance`, which must be random.
    package init(room: RoomCode, instance: UInt64) {
        var writer = WireWriter()
        writer.text("link")
        writer.fixed(instance)
        var generator = SplitMix64(seed: ShortHash.number(of: writer.bytes))
        parts = [room] + (1..<Self.partCount).map { _ in .random(using: &generator) }
    }

    package init?(_ text: String) {
        guard text.utf8.count == Self.partCount * RoomCode.length else { return nil }
        parts = (0..<Self.partCount).compactMap {
            RoomCode(text.dropFirst($0 * RoomCode.length).prefix(RoomCode.length))
        }
        guard parts.count == Self.partCount else { return nil }
    }

    package var description: String { parts.map(\.description).joined() }

    package var code: RoomCode { parts[0] }

    /// The table's code while a stranger's room has the usual one. It differs from that.
    package var spareCode: RoomCode {
        RoomCode(number: code.number ^ (parts[1].number & Self.placeMask | 1)) ?? code
    }

    package func encode(into writer: inout WireWriter) {
        for part in parts { writer.fixed(part.number) }
    }

    package init(from reader: inout WireReader) throws(WireError) {
        var parts: [RoomCode] = []
        for _ in 0..<Self.partCount { parts.append(RoomCode(try RoomID(from: &reader))) }
        self.parts = parts
    }
}

/// The field `table` of a `join` or a `watch`, which then concerns only that table's room.
package struct LinkRequest: Equatable, Sendable {
    package let link: TableLink
    /// If the table has no room, a `join` opens one with these options.
    package var options: TableOptions?

    package init(_ link: TableLink, options: TableOptions? = nil) {
        self.link = link
        self.options = options
    }

    package func encode(into writer: inout WireWriter) {
        link.encode(into: &writer)
        writer.flags([options != nil])
        options?.encodeWhole(into: &writer)
    }

    package init(from reader: inout WireReader) throws(WireError) {
        link = try TableLink(from: &reader)
        if try reader.flags(count: 1)[0] { options = try TableOptions(whole: &reader) }
    }
}
