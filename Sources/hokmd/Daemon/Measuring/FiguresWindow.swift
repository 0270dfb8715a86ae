import Link

/// Calculates the figures of a node that cover its last ten seconds.
struct FiguresWindow {
    private var samples: [(uptime: Duration, traffic: TrafficTotals, pause: Duration)] = []

    /// Adds a sample, and sets the rates and the longest pause of `figures`.
    ///
    /// - Parameter pause: the longest pause of a room that ended since the previous sample.
    mutating func add(
        _ traffic: TrafficTotals, pause: Duration, uptime: Duration, to figures: inout NodeFigures
    ) {
        samples = samples.suffix(LatencyWindow.samplesMax) + [(uptime, traffic, pause)]
        figures.longestPauseSeconds = samples.reduce(pause) { max($0, $1.pause) } / .seconds(1)
        let (old, seconds) = (samples[0].traffic, (uptime - samples[0].uptime) / .seconds(1))
        guard seconds > 0.1 else { return }
        func rates(_ read: Double, _ written: Double) -> NodeFigures.Traffic {
            NodeFigures.Traffic(read: Int(read / seconds), written: Int(written / seconds))
        }
        figures.network = rates(traffic.received - old.received, traffic.sent - old.sent)
        if let new = traffic.disk, let old = old.disk {
            figures.disk = rates(new.read - old.read, new.written - old.written)
        }
    }
}
