internal import Core
internal import JSON
internal import Platform

/// The file `history/rooms.jsonl`, which has the number of rooms of each server. With it, a node counts
/// the rooms that were lost in a restart of the whole cluster. Every call blocks on the disk.
struct HoldingsFile {
    private let folder: String
    private var saved: [RoomLossMeter.Holding] = []

    private var path: String { "\(folder)/rooms.jsonl" }

    /// - Parameter stateFolder: the state directory.
    init(in stateFolder: String) { folder = "\(stateFolder)/history" }

    /// The meter of the former run. An invalid line is ignored.
    func load() -> RoomLossMeter {
        var meter = RoomLossMeter()
        for line in ((try? File.read(path, bytesMax: 16 << 20)) ?? []).split(separator: 0x0A) {
            let json = try? JSONValue.parse(Array(line))
            if let holding = json.flatMap(RoomLossMeter.Holding.init) { meter.restore(holding) }
        }
        return meter
    }

    /// Writes the holdings if they have changed.
    mutating func save(_ holdings: [RoomLossMeter.Holding]) throws(SystemError) {
        let isSame = holdings.elementsEqual(saved) {
            ($0.instance, $0.rooms, $0.inherited) == ($1.instance, $1.rooms, $1.inherited)
        }
        guard !isSame else { return }
        try Folder.make(folder)
        try AtomicFile.write(
            holdings.flatMap { $0.json.bytes + [0x0A] }, to: path, draft: path + ".new")
        saved = holdings
    }
}

extension RoomLossMeter.Holding {
    fileprivate var json: JSONValue {
        [
            "node": .string("\(node.rawValue)"), "instance": .string("\(instance)"),
            "rooms": .count(rooms), "inherited": .count(inherited),
            "at": .int(Int64(reportedAt / .milliseconds(1))),
        ]
    }

    init?(json: JSONValue) {
        func count(_ name: String) -> Int? {
            json[name]?.int.flatMap { UInt32(exactly: $0) }.map { Int($0) }
        }
        guard let node = json["node"]?.string.flatMap({ UInt64($0) }),
            let instance = json["instance"]?.string.flatMap({ UInt64($0) }),
            let rooms = count("rooms"), let inherited = count("inherited"),
            let at = json["at"]?.int, (0..<1 << 53).contains(at)
        else { return nil }
        self.init(
            node: NodeID(rawValue: node), instance: instance, rooms: rooms, inherited: inherited,
            reportedAt: .milliseconds(at))
    }
}
