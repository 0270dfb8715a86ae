package import Gateway
package import Gossip
internal import Link
package import Monitoring
package import Rooms

/// Converts the counters that the parts of the node already keep into metric families. Called for
/// each scrape.
package enum Collectors {
    /// Metrics of the player port. The counters are summed over its event loops.
    package static func gateway(_ loops: [GatewayCounters], connections: Int) -> [MetricFamily] {
        func total(_ event: GatewayCounters.Event) -> Double {
            Double(loops.reduce(0) { $0 + $1[event] })
        }
        let refusals = GatewayCounters.Event.allCases.filter { $0.kind == .refusal }
        let events: [(GatewayCounters.Event, String, String)] = [
            (
                .connections, "gateway_connections_accepted",
                "Connections to the player port that were accepted."
            ),
            (
                .lost, "gateway_connections_lost",
                "Connections that ended without a WebSocket close frame."
            ),
            (.requests, "gateway_requests", "HTTP requests at the player port."),
            (.upgrades, "gateway_upgrades", "Connections upgraded to WebSocket."),
            (.messages, "gateway_messages", "Messages from players."),
            (
                .lossNotices, "gateway_loss_notices",
                "Players who were told that their room is lost with both of its servers."
            ),
            (
                .serverErrors, "gateway_server_errors",
                "Requests for a seat and connections that ended because servers were full or missing."
            ),
            (.errorsSent, "gateway_errors", "Error messages sent to players."),
            (.namesReported, "gateway_names_reported", "Names that players reported."),
            (.visitors, "visitors", "Browsers, once a day each."),
            (.visitorsNew, "visitors_new", "Browsers on their first visit."),
        ]
        let totals = events.map { event, name, help in
            MetricFamily("hokmd_\(name)_total", .counter, help, total(event))
        }
        return [
            MetricFamily(
                "hokmd_gateway_connections", .gauge, "Open connections to the player port.",
                Double(connections)),
            MetricFamily(
                "hokmd_gateway_refusals_total", .counter,
                "Connections and messages that the player port refused, by reason.", by: "reason",
                refusals.map { ($0.name, total($0)) }),
        ] + totals + UsageCollectors.players(loops)
    }

    /// Metrics of this node's rooms and of their replication.
    package static func rooms(_ rooms: RoomsTotals) -> [MetricFamily] {
        let counters = rooms.counters
        let gauges: [(String, String, Int)] = [
            ("hokmd_players", "Seated players who are or just were connected.", counters.players),
            ("hokmd_spectators", "Spectators in this node's rooms.", rooms.spectators),
            ("hokmd_players_max", "The player capacity of this server.", rooms.capacity),
            ("hokmd_queue_players", "Players who wait for a table.", rooms.queueLength),
            ("hokmd_rooms", "Rooms that this node owns.", rooms.rooms),
            ("hokmd_room_copies", "Copies of other servers' rooms.", rooms.copies),
            (
                "hokmd_rooms_unreplicated", "Rooms of this node without a copy elsewhere.",
                rooms.unreplicatedRooms
            ),
            (
                "hokmd_rooms_paused",
                "Rooms of this node that are paused because a successor is unreachable.",
                rooms.pausedRooms
            ),
        ]
        let totals: [(String, String, UInt64)] = [
            ("rooms_opened", "Rooms that were opened here.", UInt64(counters.roomsOpened)),
            ("rooms_ended", "Rooms that have ended here.", UInt64(counters.roomsEnded)),
            (
                "rooms_taken_up", "Rooms taken over from other servers.",
                UInt64(counters.roomsTakenOver)
            ),
            (
                "rooms_given_away", "Rooms handed over to other servers.",
                UInt64(counters.roomsGivenAway)
            ),
            (
                "rooms_lost", "Rooms that ended because their newest state was lost.",
                UInt64(counters.roomsLost)
            ),
            ("rooms_restored", "Rooms that continued from a disk.", UInt64(counters.roomsRestored)),
            (
                "rooms_dealt_anew", "Restored rooms whose hand was dealt anew.",
                UInt64(counters.roomsDealtAnew)
            ),
            ("room_pauses", "Pauses reported to players.", UInt64(counters.pauses)),
            ("commits", "Moves and other changes that were committed.", counters.commits),
            ("inputs", "Player inputs that rooms received.", UInt64(counters.inputs)),
            (
                "arrivals_refused", "Joins, resumes and spectators that were refused.",
                UInt64(counters.refusedArrivals)
            ),
            ("replication_copies", "Copies sent to successors.", counters.copiesSent),
            ("replication_bytes", "Bytes of copies, compressed.", counters.copyBytesSent),
            (
                "replication_whole_copies", "Copies sent without a base state.",
                counters.copiesSentWhole
            ),
            ("replication_refused", "Copies a successor refused.", counters.copiesRefused),
            (
                "replication_unreadable", "Received copies that could not be decoded.",
                counters.copiesUnreadable
            ),
            (
                "replication_unusable_records", "Copies from which no room could be restored.",
                UInt64(counters.recordsUnusable)
            ),
        ]
        return gauges.map { MetricFamily($0.0, .gauge, $0.1, Double($0.2)) }
            + totals.map { MetricFamily("hokmd_\($0.0)_total", .counter, $0.1, Double($0.2)) }
            + links(rooms.links) + UsageCollectors.matches(counters)
    }

    /// Metrics of this node's store; 0 if it has none.
    package static func store(rooms: Int, bytes: Int) -> [MetricFamily] {
        [
            MetricFamily(
                "hokmd_store_rooms", .gauge, "Rooms in this node's store.", Double(rooms)),
            MetricFamily(
                "hokmd_store_bytes", .gauge, "The size of this node's store.", Double(bytes)),
        ]
    }

    /// Metrics of the links between the rooms of this node and other nodes.
    private static func links(_ counters: LinkCounters) -> [MetricFamily] {
        let totals: [(String, String, UInt64)] = [
            ("up", "Links that were established.", counters.up),
            ("down", "Established links that ended.", counters.down),
            ("refused", "Incoming link attempts that failed.", counters.refused),
            ("failed", "Outgoing link attempts that failed.", counters.failed),
            ("silent", "Links that timed out.", counters.silent),
            ("overflowed", "Links whose queue was full.", counters.overflowed),
            ("sent_bytes", "Bytes sent on links.", counters.bytesSent),
            ("received_bytes", "Bytes received on links.", counters.bytesReceived),
        ]
        return totals.map {
            MetricFamily("hokmd_link_\($0.0)_total", .counter, $0.1, Double($0.2))
        }
    }

    /// Metrics of gossip's packets, probes and members.
    package static func gossip(_ counters: GossipCounters) -> [MetricFamily] {
        let single: [(String, String, UInt64)] = [
            ("packets_sent", "Packets that were sent.", counters.packetsSent),
            ("sent_bytes", "Bytes of packets that were sent.", counters.bytesSent),
            ("packets_received", "Packets that were received.", counters.packetsReceived),
            ("received_bytes", "Bytes of packets that were received.", counters.bytesReceived),
            ("send_errors", "Packets that could not be sent.", counters.sendErrors),
            ("challenges_sent", "Challenges to unknown senders.", counters.challengesSent),
            ("probes", "Probes of members.", counters.probes),
            ("probes_failed", "Probes without an answer in time.", counters.probesFailed),
            ("suspicions", "Members that were suspected.", counters.suspicions),
            ("refutations", "Suspicions of this node that it refuted.", counters.refutations),
            ("failures", "Members that were declared failed.", counters.failures),
            ("syncs", "Exchanges of the whole member list.", counters.syncs),
            ("exchanges", "Exchanges over TCP.", counters.exchanges),
            (
                "late_wakeups", "Timers that fired so late that this node may have been stalled.",
                counters.lateWakeups
            ),
        ]
        let dropped: [(String, UInt64)] = [
            ("malformed", counters.packetsMalformed), ("foreign", counters.packetsForeign),
            ("replayed", counters.packetsReplayed), ("former_life", counters.packetsFormerInstance),
            ("undecodable", counters.packetsUndecodable), ("unproven", counters.packetsUnproven),
            ("other_version", counters.packetsOtherVersion),
            ("challenge_refused", counters.challengesRefused),
        ]
        let overflows: [(String, UInt64)] = [
            ("outbox", counters.outboxOverflows), ("events", counters.eventOverflows),
        ]
        return single.map { name, help, value in
            MetricFamily("hokmd_gossip_\(name)_total", .counter, help, Double(value))
        } + [
            MetricFamily(
                "hokmd_gossip_packets_dropped_total", .counter,
                "Packets that were dropped, by reason.", by: "reason",
                dropped.map { ($0.0, Double($0.1)) }),
            MetricFamily(
                "hokmd_gossip_overflows_total", .counter,
                "Items dropped because a queue was full.", by: "queue",
                overflows.map { ($0.0, Double($0.1)) }),
        ]
    }
}
