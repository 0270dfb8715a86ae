public import Core
public import Game
public import Gossip
internal import Link

/// Which servers hold which room, by each view that this node knows. It keeps the latest views, to
/// tell which servers held a room in the past.
public struct ServerMap {
    /// One view. A class, so that reading an entry copies nothing; it never changes.
    private final class Entry: Sendable {
        let view: View
        let placement: Rendezvous
        /// In the order of the view.
        let servers: [ServerInstance]
        private let instances: [NodeID: ServerInstance]

        init(_ view: View, replicas: Int) {
            self.view = view
            placement = Rendezvous(view, replicas: replicas)
            servers = view.servers.map(\.serverInstance)
            instances = Dictionary(uniqueKeysWithValues: servers.map { ($0.id, $0) })
        }

        func instance(of id: NodeID) -> ServerInstance? { instances[id] }
        func contains(_ server: ServerInstance) -> Bool { instances[server.id] == server }
    }

    /// In ascending order of number; the last is the current view.
    private var entries: [Entry] = []
    private let replicas: Int

    /// The oldest view that a copy needs for its takeover here. It is requested like the latest ones.
    var neededFrom = UInt64.max
    /// The oldest view that a copy may need which is out of reach now.
    var keptFrom = UInt64.max

    /// The number of views that each server must have, and requests if it lacks them.
    static let requiredCount = 64
    /// Limits the memory. That is more than three views a second, for as long as a room waits for a copy.
    static let keptMax = 2_048

    public init(replicas: Int = 2) {
        self.replicas = replicas
    }

    public var view: View? { entries.last?.view }
    public var number: UInt64 { view?.number ?? 0 }

    /// Adds a newer view, or an older one that this node missed, and the missing views that had the
    /// same servers as a known one. No other server may have those.
    mutating func learn(_ view: View) {
        add(view)
        guard missing != nil, let store = self.view?.store else { return }
        for number in latest(Self.requiredCount) where entry(number) == nil {
            guard
                let twin = entries.first(where: {
                    store.hasSameServers(in: number, as: $0.view.number)
                })?.view
            else { continue }
            add(
                View(
                    number: number, lineage: twin.lineage, servers: twin.servers,
                    voters: twin.voters))
        }
    }

    private mutating func add(_ view: View) {
        guard entry(view.number) == nil else { return }
        entries.insert(Entry(view, replicas: replicas), at: index(from: view.number))
        entries.removeFirst(index(from: kept.lowerBound))
    }

    /// The place of the first entry that is not older than this view.
    private func index(from number: UInt64) -> Int {
        var range = entries.indices
        while !range.isEmpty {
            let middle = range.lowerBound + range.count / 2
            let isOlder = entries[middle].view.number < number
            range = isOlder ? middle + 1..<range.upperBound : range.lowerBound..<middle
        }
        return range.lowerBound
    }

    private func entry(_ number: UInt64) -> Entry? {
        let index = index(from: number)
        return index < entries.endIndex && entries[index].view.number == number
            ? entries[index] : nil
    }

    /// The servers that hold the room by the current view, its owner first; empty without a view.
    public func holders(of room: RoomCode) -> [ServerInstance] {
        entries.last.map { holders(of: room, in: $0) } ?? []
    }

    /// The same by an older view; nil if that view is not known.
    func holders(of room: RoomCode, in number: UInt64) -> [ServerInstance]? {
        entry(number).map { holders(of: room, in: $0) }
    }

    /// Whether, in a known view, the room had holders that match and whose owner has left since.
    ///
    /// - Parameter matches: receives the holders, the owner first, and the number of their view.
    func wasHeldByDeparted(
        _ room: RoomCode, where matches: (_ holders: [ServerInstance], _ number: UInt64) -> Bool
    ) -> Bool {
        guard let last = entries.last else { return false }
        let key = PlacementKey(code: room.number)
        // The newest view first, because most losses are recent.
        return entries.reversed().contains { entry in
            guard let owner = entry.placement.owner(of: key).flatMap({ entry.instance(of: $0) }),
                !last.contains(owner)
            else { return false }
            return matches(holders(of: room, in: entry), entry.view.number)
        }
    }

    public func owner(of key: PlacementKey) -> NodeID? {
        entries.last?.placement.owner(of: key)
    }

    /// Whether this instance of a server is in the current view.
    func contains(_ server: ServerInstance) -> Bool {
        entries.last?.contains(server) ?? false
    }

    /// The same for an older view; nil if that view is not known.
    func contains(_ server: ServerInstance, in number: UInt64) -> Bool? {
        entry(number).map { $0.contains(server) }
    }

    /// Whether the cluster was recovered, and no view since has listed this server. Its epochs may then refer to
    /// other views with the same numbers.
    func isShutOut(_ server: ServerInstance) -> Bool {
        guard let lineage = view?.lineage, let oldest = entries.first?.view.lineage,
            Lineage.supersedes(lineage, oldest)
        else { return false }
        return !entries.contains { $0.view.lineage == lineage && $0.contains(server) }
    }

    /// The numbers of the views that are kept, up to the current one.
    var kept: ClosedRange<UInt64> { views(from: min(keptFrom, neededFrom)) }
    private var required: ClosedRange<UInt64> { views(from: neededFrom) }

    private func views(from first: UInt64) -> ClosedRange<UInt64> {
        let required = latest(Self.requiredCount)
        return max(
            latest(Self.keptMax).lowerBound, min(first, required.lowerBound))...required
            .upperBound
    }

    private func latest(_ count: Int) -> ClosedRange<UInt64> {
        let before = UInt64(count - 1)
        return max(1, number - min(number, before))...max(1, number)
    }

    /// The newest unbroken range of views that are missing here; nil if all are known.
    var missing: ClosedRange<UInt64>? {
        let isComplete =
            entries.count >= required.count
            && entries[entries.count - required.count].view.number == required.lowerBound
        guard !isComplete, number > 0 else { return nil }
        var unknown: ClosedRange<UInt64>?
        var index = entries.endIndex - 1
        for number in required.reversed() {
            if index >= 0, entries[index].view.number == number {
                if unknown != nil { return unknown }
                index -= 1
            } else {
                unknown = number...(unknown?.upperBound ?? number)
            }
        }
        return unknown
    }

    func isDraining(_ server: ServerInstance) -> Bool {
        contains(server) && view?.server(server.id)?.state == .draining
    }

    /// Every server of the current view.
    var servers: [ServerInstance] { entries.last?.servers ?? [] }

    func views(from first: UInt64, through last: UInt64) -> [View] {
        entries.map(\.view).filter { $0.number >= first && $0.number <= last }
    }

    private func holders(of room: RoomCode, in entry: Entry) -> [ServerInstance] {
        guard let place = entry.placement.place(PlacementKey(code: room.number)) else { return [] }
        var holders: [ServerInstance] = []
        holders.reserveCapacity(replicas)
        func add(_ id: NodeID?) {
            if let id, let server = entry.instance(of: id) { holders.append(server) }
        }
        add(place.owner)
        add(place.successor)
        add(place.third)
        return holders
    }
}
