import Core
import Gossip
import Link
import NIOCore
import Text

/// Counts the rooms that a recovery loses: those in the last reports of the lost servers, less those
/// that the surviving servers take over.
struct RoomLoss {
    private let reports: ReportStore
    private let loop: any EventLoop
    private let before: ClusterSnapshot
    /// How many rooms each server had taken over before the recovery.
    private var takenOver: [NodeID: Int] = [:]

    /// Servers take over rooms as soon as they have the view, and report once a second.
    private static let takeoverTime = Duration.seconds(1)
    private static let waitMax = Duration.seconds(5)

    /// Must be created before the recovery.
    init(_ gossip: GossipService, _ reports: ReportStore) {
        before = gossip.snapshot
        loop = gossip.eventLoop
        self.reports = reports
        for member in before.present { takenOver[member.id] = takenOver(by: member.id) }
    }

    /// Waits for the reports of the surviving servers, and returns the result for the operator.
    func summary(after view: View) async -> String {
        let survivors =
            before.view?.servers.filter { view.server($0.id)?.instance == $0.instance } ?? []
        let lost = before.view?.servers.filter { view.server($0.id)?.instance != $0.instance } ?? []
        let counts = lost.map(lastRooms(of:))
        let unknown = zip(lost, counts).filter { $1 == nil }.map { before.name(of: $0.0.id) }
        guard unknown.isEmpty else {
            return "the rooms without a surviving copy are gone, but this node has no count of "
                + "those on \(unknown.sorted().joined(separator: ", "))"
        }
        let rooms = counts.reduce(0) { $0 + ($1 ?? 0) }
        let saved = await saved(of: rooms, by: survivors.map(\.id))
        let gone = rooms - saved
        return "\(Quantities.counted(gone, "room")) \(gone == 1 ? "is" : "are") gone "
            + "(on the lost servers: \(rooms), continued from a copy: \(saved))"
    }

    private func saved(of rooms: Int, by servers: [NodeID]) async -> Int {
        let start = ContinuousClock.now
        while true {
            let waited = ContinuousClock.now - start
            let areFresh = servers.allSatisfy { id in
                // This node's own report has no time, and is at most a second old.
                let age = id == before.own.id ? .seconds(1) : reports.age(of: id)
                return age.map { waited - $0 >= Self.takeoverTime } ?? false
            }
            let saved = servers.reduce(0) { $0 + max(0, takenOver(by: $1) - (takenOver[$1] ?? 0)) }
            if saved >= rooms || areFresh || waited >= Self.waitMax || Task.isCancelled {
                return min(saved, rooms)
            }
            try? await loop.scheduleTask(in: .milliseconds(100)) {}.futureResult.get()
        }
    }

    /// Nil if there is no report, or if the server has started again and reported since.
    private func lastRooms(of server: View.Server) -> Int? {
        if let member = before[server.id], member.instance != server.instance { return nil }
        return reports.load(of: server.id)?.rooms
    }

    private func takenOver(by id: NodeID) -> Int {
        let status = id == before.own.id ? reports.own?.status : reports.status(of: id)
        guard let totals = status?.metrics?.totals else { return 0 }
        // After a recovery the store returns its rooms at once.
        return totals[.roomsTakenOver] + totals[.roomsRestored]
    }
}
