internal import Platform

/// The bytes that this process has transferred since its start.
package struct TrafficTotals {
    package var received: Double
    package var sent: Double
    /// Nil if the kernel does not provide it.
    package var disk: MachineMetrics.DiskTraffic?

    package static var current: TrafficTotals {
        let network = TrafficMeter.totals
        return TrafficTotals(
            received: Double(network.received), sent: Double(network.sent), disk: .current)
    }

    package var families: [MetricFamily] {
        let totals: [(String, String, Double?)] = [
            ("network_receive", "Bytes received on sockets.", received),
            ("network_transmit", "Bytes sent on sockets.", sent),
            ("disk_read", "Bytes read from disks.", disk?.read),
            ("disk_written", "Bytes written to disks.", disk?.written),
        ]
        return totals.compactMap { name, help, value in
            value.map { MetricFamily("hokmd_\(name)_bytes_total", .counter, help, $0) }
        }
    }
}
