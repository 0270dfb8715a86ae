/// What any service of a node reports to: its metrics, the watchdog and its alarms. A service finds no
/// other service here.
package struct Instruments: Sendable {
    package let metrics = MetricsRegistry()
    /// The metrics that services record as events happen.
    package let counted: NodeMetrics
    /// The event loops that the watchdog checks.
    package let loops = LiveLoops()
    package let alarms = AlarmBoard()

    package init() { counted = NodeMetrics(metrics) }
}
