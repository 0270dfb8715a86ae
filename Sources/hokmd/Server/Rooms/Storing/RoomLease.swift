internal import Core

/// The time for which a server may run rooms without seeing a majority of the voters. After it,
/// servers on the majority's side restore its rooms from their records.
struct RoomLease {
    private var end = Instant.never
    /// The next renewal; nil while no other server could restore a room.
    private(set) var deadline: Instant?
    /// Whether a majority was seen without a gap since the previous renewal.
    private var isSteady = false

    /// The others wait for `ViewTiming.departure`, whose margin covers the time to notice a cut.
    static let duration = Duration.seconds(120)
    private static let renewalInterval = Duration.seconds(5)

    func isOver(at now: Instant) -> Bool { end <= now }

    /// Does nothing if the lease applies already.
    mutating func begin(now: Instant) {
        if deadline == nil {
            end = now + Self.duration
            deadline = now + Self.renewalInterval
        }
    }

    mutating func loseMajority() { isSteady = false }

    /// A process that was suspended still has its old picture of the cluster, so a renewal that comes
    /// late does not count.
    mutating func renew(seesMajority: Bool, now: Instant) {
        guard let due = deadline, due <= now else { return }
        if isSteady, seesMajority, now - due < Self.renewalInterval { end = now + Self.duration }
        isSteady = seesMajority
        deadline = now + Self.renewalInterval
    }
}
