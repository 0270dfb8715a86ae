internal import Core
internal import NIOCore

/// A planned departure. The node first waits until the view no longer needs it, then announces that
/// it leaves.
struct Departure {
    /// When the node leaves even if the view still needs it.
    let deadline: Instant
    /// Completes with the names of the members that have not acknowledged the departure.
    let promise: EventLoopPromise<[String]>
}

extension GossipDriver {
    func depart(within drainTime: Duration, promise: EventLoopPromise<[String]>) {
        guard !isClosed, departure == nil, swim.leaving == nil else {
            promise.succeed([])
            return
        }
        input { now in
            departure = Departure(deadline: now.advanced(by: drainTime), promise: promise)
            isChanged = true
            var metadata = swim.own.metadata
            metadata.state = .draining
            swim.update(metadata, now: now)
        }
    }

    /// A member that failed more recently than this may return soon, because only a link or a
    /// packet was lost.
    private static let returnTime = Duration.seconds(3)

    /// Announces the departure once one of these is true: the view has other voters and they have
    /// it on disk, no other node could become a voter, or the deadline is reached.
    func stepDeparture(_ now: Instant) {
        guard let departure, swim.leaving == nil else { return }
        let successors = swim.table.entries.dropFirst().filter {
            $0.member.metadata.disk != 0 && $0.member.metadata.state != .draining
        }
        let mayAgree = views.seesMajority && successors.contains { $0.member.status == .alive }
        let mayReturn = successors.contains {
            $0.member.status == .suspect
                || $0.member.status == .failed && $0.since.duration(to: now) < Self.returnTime
        }
        let isNeeded = views.isNeeded && (mayAgree || mayReturn)
        guard !isNeeded || now >= departure.deadline else { return }
        swim.leave(now: now)
    }

    func finishDeparture(missing: [NodeID]) {
        departure?.promise.succeed(missing.map(name(of:)))
        departure = nil
    }
}
