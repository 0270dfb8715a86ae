package import Core
public import Delivery
public import Game

/// A command that moves data between the store and the files of release 0.3.0. Each can be repeated.
public enum MigrationCommand: Equatable, Sendable {
    /// Replaces or deletes a room, while the store is not in use.
    case room(RoomCode, SavedRoom?)
    /// Reads the entries that have changed since the cursor, and further ones, as a refill does.
    case export(ExportCursor)
}

public struct ExportCursor: Equatable, Sendable {
    var draft: ReplicaProgress.Draft?

    public init() {}
}

public struct ExportedPage: Equatable, Sendable {
    public var entries: [SiteEntry] = []
    public var next = ExportCursor()
    /// Whether the reader now has all that was committed before its command.
    public var isLast = false

    init(_ step: ReplicaUpdate.Step, after cursor: ExportCursor) {
        guard case .refill(let rows, var draft, _, let isLast) = step else {
            preconditionFailure("a reader without a position gets a refill")
        }
        for case .entry(_, let stored?) in rows where stored.stage != .pruned {
            entries.append(stored.entry)
        }
        draft.through = draft.through ?? cursor.draft?.through
        (next.draft, self.isLast) = (draft, isLast)
    }
}

extension MigrationCommand: WireValue {
    package func write(to writer: inout WireWriter) {
        switch self {
        case .room(let code, let room): writer.put(case: 0, code, room)
        case .export(let cursor): writer.put(case: 1, cursor.draft)
        }
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        switch try reader.byte() {
        case 0: self = try .room(reader.next(), reader.next())
        case 1:
            var cursor = ExportCursor()
            cursor.draft = try ReplicaProgress.Draft?(from: &reader)
            self = .export(cursor)
        default: throw .badValue
        }
    }
}

extension ExportedPage: WireValue {
    package func write(to writer: inout WireWriter) { writer.put(entries, next.draft, isLast) }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        entries = try reader.next()
        next.draft = try ReplicaProgress.Draft?(from: &reader)
        isLast = try reader.next()
    }
}
