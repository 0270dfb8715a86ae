internal import Core
package import Gossip

/// Checks invariant V1 for every view that any node installs.
package struct ViewCheck: Sendable {
    package private(set) var documents: [UInt64: View] = [:]
    /// The highest view number that each node has installed since it got its current disk.
    private var highest: [Int: UInt64] = [:]

    /// When the latest views were chosen.
    private var times: [Instant] = []

    /// A fault takes a few views, and a `WeightRamp` five in two seconds. Views that undo each other are hundreds.
    private static let viewsMax = 60
    private static let window = Duration.seconds(5)

    package init() {}

    mutating func chosen(at now: Instant) -> (Violation.Invariant, String)? {
        times = times.filter { $0.duration(to: now) < Self.window } + [now]
        return times.count > Self.viewsMax
            ? (.viewsRest, "\(times.count) views within \(Self.window)") : nil
    }

    package var latest: View? { documents.keys.max().flatMap { documents[$0] } }

    package mutating func installed(
        _ view: View, at node: Int
    ) -> (Violation.Invariant, String)? {
        if let known = documents[view.number], known != view {
            // That node has missed a recovery, which will shut it out.
            if Lineage.supersedes(known.lineage, view.lineage) { return nil }
            return (.oneDocument, "node \(node) has another view \(view.number)")
        }
        documents[view.number] = view
        if view.number < highest[node, default: 0] {
            let before = highest[node, default: 0]
            return (.numberNeverFalls, "node \(node) went from \(before) to \(view.number)")
        }
        highest[node] = view.number
        return nil
    }

    /// Drops the views after the one from which a cluster was recovered. Only lost nodes had them.
    mutating func recovered(from view: View) {
        documents = documents.filter { $0 <= view.number || $1.lineage != view.lineage }
    }

    /// Lowers the expected number of a restarted node. If its disk failed or did not respond, the
    /// node had followed views without storing them, and now continues from the one on disk.
    package mutating func fellBack(_ node: Int, to number: UInt64) {
        highest[node] = highest[node].map { min($0, number) }
    }

    package mutating func lostDisk(_ node: Int) { highest[node] = nil }
}
