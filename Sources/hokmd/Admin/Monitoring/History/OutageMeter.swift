internal import Gossip
internal import Link

/// How a node's previous run has ended.
package struct FormerRun: Equatable, Sendable {
    /// The time from its last sign of life to this start.
    package var downSeconds: Int
    package var hasCrashed: Bool
    /// Whether the cluster had players then.
    var hadPlayers: Bool
}

/// Finds the outages of a cluster: those that this node sees, and the one before its start.
///
/// The time before the start was an outage if all balancers, or all servers, were down together. Each node
/// reports its uptime, and for how long it was down before. A node that sees no majority counts nothing,
/// since the others may be serving.
struct OutageMeter: Sendable {
    /// The present run of a node, in seconds since 1970.
    struct Run {
        var modes: Metadata.Modes
        var start: Int
        /// Nil if the node is new, or has no state directory.
        var formerEnd: Int?
    }

    private enum Phase {
        case starting(FormerRun?)
        /// The cluster has served players since this node's start.
        case watching
    }

    private var phase: Phase
    private var lastUptime = 0

    /// A node without a past that is older than this may have had a predecessor.
    private static let bootSeconds = 60

    init(_ formerRun: FormerRun?) { phase = .starting(formerRun) }

    /// Call this about once a second.
    ///
    /// - Parameters:
    ///   - serves: whether the cluster has a balancer and a server; nil if this node can't tell.
    ///   - runs: the runs of all present nodes; nil until each has reported.
    mutating func observe(serves: Bool?, runs: () -> [Run]?, uptime: Int, now: Int) -> Outage? {
        let elapsed = uptime - exchange(&lastUptime, with: uptime)
        guard case .starting(let former) = phase else {
            return serves == false && elapsed > 0
                ? Outage(start: now - elapsed, seconds: elapsed) : nil
        }
        guard serves == true, let runs = former == nil ? [] : runs() else { return nil }
        phase = .watching
        guard let former else { return nil }
        let start = now - uptime
        return [Metadata.Modes.balancer, .server].compactMap { mode -> Outage? in
            let runs = runs.filter { $0.modes.contains(mode) }
            guard let lastEnd = runs.compactMap(\.formerEnd).max(),
                let firstStart = runs.map(\.start).min(), lastEnd <= firstStart,
                !runs.contains(where: { $0.formerEnd == nil && $0.start < start - Self.bootSeconds }
                )
            else { return nil }
            // This node has counted the time before its own end. If it was among the first to start, it
            // has seen when the cluster served again.
            let begin = max(lastEnd, start - former.downSeconds)
            let end = firstStart >= start - 1 ? now : firstStart
            return Outage(start: begin, seconds: end - begin, hasPausedRooms: former.hadPlayers)
        }.filter { $0.seconds > 0 }.max { $0.seconds < $1.seconds }
    }
}
