package import Gateway
package import Link
package import Monitoring
package import Rooms

/// Makes the metrics of a node's parts from their counters and their state. Called for each scrape.
package enum Collectors {
    package static func gateway(_ loops: [GatewayCounters], connections: Int) -> [MetricFamily] {
        let counts = loops.reduce(Counts()) { $0 + $1.counts }
        let stays = HistogramCell.samples(
            bounds: Counts.stayBounds, counts: counts.stays.map { UInt64($0) },
            sum: loops.reduce(0) { $0 + $1.stayLength / .seconds(1) })
        return counts.families(of: .gateway) + [
            MetricFamily(
                "hokmd_gateway_connections", .gauge, "Open connections to the player port.",
                Double(connections)),
            MetricFamily(
                "hokmd_gateway_session_seconds", .histogram,
                "How long connections stayed in a room.", samples: stays),
        ]
    }

    package static func rooms(_ rooms: RoomsTotals) -> [MetricFamily] {
        let gauges: [(String, String, Int)] = [
            ("players", "Seated players who are or just were connected.", rooms.players),
            ("spectators", "Spectators in this node's rooms.", rooms.spectators),
            ("players_max", "The player capacity of this server.", rooms.capacity),
            ("queue_players", "Players who wait for a table.", rooms.queueLength),
            ("rooms", "Rooms that this node owns.", rooms.rooms),
            ("room_copies", "Copies of other servers' rooms.", rooms.copies),
            ("rooms_unreplicated", "Rooms without a copy elsewhere.", rooms.unreplicatedRooms),
            ("rooms_paused", "Rooms that wait for an unreachable successor.", rooms.pausedRooms),
        ]
        let counts = rooms.counters
        let moves = MetricFamily(
            "hokmd_rooms_moved_total", .counter,
            "Rooms that this server took over, and rooms that were lost.",
            by: "outcome",
            [("done", Double(counts[.roomsTakenOver])), ("failed", Double(counts[.roomsLost]))])
        return gauges.map { MetricFamily("hokmd_\($0.0)", .gauge, $0.1, Double($0.2)) }
            + counts.families(of: .server) + [moves]
    }

    /// Metrics of this node's store; 0 if it has none.
    package static func store(rooms: Int, bytes: Int) -> [MetricFamily] {
        [
            MetricFamily("hokmd_store_rooms", .gauge, "Rooms in this node's store.", Double(rooms)),
            MetricFamily(
                "hokmd_store_bytes", .gauge, "The size of this node's store.", Double(bytes)),
        ]
    }

    /// Metrics of the active scaler. An amount that the policy does not configure has none.
    package static func scaler(_ metrics: ScalerMetrics) -> [MetricFamily] {
        let cost = metrics.cost
        let amounts: [(String, String, Double?)] = [
            ("cost_today", "The cost of servers since midnight UTC.", cost?.today),
            ("cost_forecast", "The expected cost of servers for the whole day.", cost?.forecast),
            ("budget", "The budget for a day.", cost?.budget),
            ("revenue_per_match", "The configured revenue of a match.", cost?.revenuePerMatch),
        ]
        let short = MetricFamily(
            "hokmd_scaler_short_seconds_total", .counter, "Time with more players than seats.",
            Double(metrics.shortSeconds))
        return [short]
            + amounts.compactMap { name, help, amount in
                guard let cost, let amount else { return nil }
                return MetricFamily(
                    "hokmd_scaler_\(name)", .gauge, help, by: "currency", [(cost.currency, amount)])
            }
    }
}
