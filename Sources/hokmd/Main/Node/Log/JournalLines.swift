import Core
import Game
import Logging
import NodeAdmin
import RoomMessages

/// Decides which lines the notes about rooms give.
struct JournalLines {
    /// The rooms that one node, or the store, has interrupted.
    private struct Incident {
        let began: Instant
        /// In milliseconds since 1970.
        var start: Int64
        var longest: Float = 0
        /// By the name of their field.
        var rooms: [String: Set<RoomCode>] = [:]
    }

    let log: Logger
    private var incidents: [String?: Incident] = [:]
    private var budget = LeakyBucket()

    /// 200 lines a second, and 2,000 at once. By default, journald takes 10,000 in 30 s.
    private static let lineCost = Duration.milliseconds(5)
    private static let burst = Duration.seconds(10)
    /// Longer than a failover.
    private static let incidentTime = Duration.seconds(10)
    /// So many codes stay below the 16 KiB at which Docker splits a line.
    private static let codesPerLineMax = 2_000

    init(log: Logger) { self.log = log }

    mutating func write(_ entries: [RoomJournal.Entry], now: Instant, isLast: Bool = false) {
        var omitted = 0
        for entry in entries {
            if case .interrupted(let cause) = entry.note.event {
                collect(entry, as: cause.field, now)
            }
            if entry.note.event == .ended(.lost) { collect(entry, as: "lost", now) }
            guard let (message, fields) = Self.line(of: entry.note) else { continue }
            if budget.take(Self.lineCost, debtMax: Self.burst, at: now) {
                log.info(message, metadata: fields.merging(["room": "\(entry.note.room)"]) { $1 })
            } else {
                omitted += 1
            }
        }
        if omitted > 0 {
            log.notice("lines about rooms omitted", metadata: ["count": "\(omitted)"])
        }
        for (peer, incident) in incidents where isLast || now - incident.began >= Self.incidentTime
        {
            incidents[peer] = nil
            write(incident, of: peer)
        }
    }

    private mutating func collect(_ entry: RoomJournal.Entry, as field: String, _ now: Instant) {
        var incident =
            incidents.removeValue(forKey: entry.peer) ?? Incident(began: now, start: entry.start)
        incident.start = min(incident.start, entry.start)
        incident.longest = max(incident.longest, entry.note.seconds)
        incident.rooms[field, default: []].insert(entry.note.room)
        incidents[entry.peer] = incident
    }

    private func write(_ incident: Incident, of peer: String?) {
        let all = incident.rooms.flatMap { field, rooms in rooms.map { (field, "\($0)") } }
        var head: Logger.Metadata = [
            "since": "\(RFC3339.text(nanoseconds: incident.start * 1_000_000))",
            "longest-ms": Self.milliseconds(incident.longest),
            "count": "\(Set(all.map(\.1)).count)",
        ]
        head["peer"] = peer.map { "\($0)" }
        for batch in all.batches(of: Self.codesPerLineMax) {
            let lists = Dictionary(grouping: batch, by: \.0).mapValues {
                Logger.MetadataValue.string($0.map(\.1).sorted().joined(separator: ","))
            }
            log.notice("rooms interrupted", metadata: head.merging(lists) { $1 })
        }
    }

    private static func line(of note: RoomNote) -> (Logger.Message, Logger.Metadata)? {
        switch note.event {
        case .opened: return ("room opened", [:])
        case .ended(.lost): return nil
        case .ended(let reason): return ("room ended", ["reason": "\(reason.rawValue)"])
        case .sessionEnded(let session):
            var fields: Logger.Metadata = [
                "seat": "\(session.seat.map { "\($0.index)" } ?? "none")",
                "seconds": "\(Int(note.seconds))", "closed-by": "\(session.ending.closer)",
                "reason": "\(session.ending.rawValue)",
                "longest-wait-ms": milliseconds(session.longestWait),
                "longest-stall-ms": milliseconds(session.longestStall),
            ]
            fields["round-trip-ms"] = session.roundTrip.map(milliseconds)
            return ("session ended", fields)
        case .moved, .interrupted, .sessionBegan, .sessionWaited, .clientStalled, .clientSilent:
            return nil
        }
    }

    private static func milliseconds(_ seconds: Float) -> Logger.MetadataValue {
        "\(Int((seconds * 1_000).rounded()))"
    }
}

extension RoomNote.Interruption {
    fileprivate var field: String {
        switch self {
        case .ownerFailed: "taken-over"
        case .awaitedSuccessor: "waited-for-copy"
        case .balancerLost: "players-cut-off"
        case .awaitedStore: "waited-for-store"
        case .serverStoodStill: "stood-still"
        case .restored: "restored"
        }
    }
}

extension RoomNote.SessionEnding {
    fileprivate var closer: String {
        switch self {
        case .closed: "client"
        case .left, .replaced: "room"
        case .balancerStops, .roomUnreachable, .misbehaved, .slowReader, .silent: "balancer"
        case .broken: "network"
        }
    }
}
