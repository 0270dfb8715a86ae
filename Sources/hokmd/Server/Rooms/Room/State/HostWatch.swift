internal import Core
internal import Game

/// Tracks whether the host of a waiting table acts. `Hosts` has the rules.
struct HostWatch {
    /// The key of the host for whom other players wait, and since when that one has done nothing.
    var quiet: (key: UInt64, since: Instant)?
    /// The keys of the players who have let their time as host pass, and have not acted since.
    var idle: [UInt64] = []
}

extension HostWatch: RecordPart {
    static let tag: UInt8 = 0x5C

    private struct Stored: TaggedStruct {
        var quietKey: UInt64?
        var quietFor = Duration.zero
        var idle: [UInt64] = []

        static let fields: [WireField<Self>] = [
            .init(1, \.quietKey), .init(2, \.quietFor), .init(3, \.idle, bytesMax: 64),
        ]
    }

    static func isNeeded(by room: borrowing RoomState) -> Bool {
        room.hostWatch.quiet != nil || !room.hostWatch.idle.isEmpty
    }

    static func encode(_ room: borrowing RoomState, into writer: inout WireWriter, now: Instant) {
        let watch = room.hostWatch
        let quietFor = watch.quiet.map { now - $0.since } ?? .zero
        Stored(quietKey: watch.quiet?.key, quietFor: quietFor, idle: watch.idle).write(to: &writer)
    }

    static func decode(from reader: inout WireReader, into room: inout RoomState) throws(WireError)
    {
        let stored = try Stored(from: &reader)
        let since = room.now - min(stored.quietFor, RoomSettings.hostChangesAfter)
        room.hostWatch = HostWatch(quiet: stored.quietKey.map { ($0, since) }, idle: stored.idle)
    }
}
