import Monitoring

extension StatusReport {
    /// Metrics of the cluster, as this node sees it. They include servers that Prometheus does not
    /// scrape.
    func families(roomsLostToday: Int) -> [MetricFamily] {
        let members = ReportedStatus.allCases.map { status in
            (status.rawValue, Double(nodes.count { $0.status == status }))
        }
        let kinds = AlarmKind.allCases.map { kind in
            MetricFamily.Sample(
                alarms.contains { $0.name == kind.rawValue } ? 1 : 0,
                labels: [.init("alarm", kind.rawValue), .init("severity", kind.severity.rawValue)])
        }
        let build = MetricFamily.Sample(
            1, labels: [.init("version", version), .init("mode", mode)])
        let gauges: [(String, String, Int)] = [
            ("players", "Players with a seat on all servers.", players),
            ("seats", "Seats on all ready servers.", seats),
            ("waiting_players", "Players who wait for a seat.", queue),
            ("ready_servers", "Servers that take players.", servers.ready),
            ("rooms", "Rooms on all servers.", rooms.total),
            ("rooms_stored", "Rooms in the fullest store of the cluster.", storage?.rooms ?? 0),
            (
                "rooms_lost_today", "Rooms that were lost with their servers since midnight UTC.",
                roomsLostToday
            ),
            (
                "down_today_seconds", "Time without a balancer or a server since midnight UTC.",
                availabilityToday.downSeconds
            ),
        ]
        let others = [
            MetricFamily(
                "hokmd_ready", .gauge, "Whether the node is ready, as /readyz reports.",
                ready ? 1 : 0),
            MetricFamily(
                "hokmd_quorum", .gauge, "Whether the node sees a majority of the voters.",
                quorum ? 1 : 0),
            MetricFamily(
                "hokmd_view_number", .gauge, "The number of the node's view.",
                Double(view?.number ?? 0)),
            MetricFamily(
                "hokmd_members", .gauge, "Members as this node sees them.", by: "status", members),
            MetricFamily(
                "hokmd_alarm_active", .gauge,
                "Whether an alarm is active in the cluster, as this node sees it.", samples: kinds),
            MetricFamily(
                "hokmd_build_info", .gauge, "The version that runs; always 1.", samples: [build]),
            MetricFamily(
                "hokmd_cluster_availability_ratio", .gauge,
                "The share of today's moves and requests for a seat that were served within a second.",
                availabilityToday.share ?? 1),
        ]
        return others
            + gauges.map { MetricFamily("hokmd_cluster_\($0.0)", .gauge, $0.1, Double($0.2)) }
    }
}
