import Core
import Policy

/// Whether this scaler is the active one, which launches and ends servers.
///
/// The active scaler is the one with the lowest id among those that are present, as seen by a node
/// that sees a majority of the voters. Two scalers may see the cluster differently for a moment.
/// Then the one with the higher id receives the shared states of the other and stops. Until then
/// both request actions with the same names, so nothing is done twice.
struct Leadership: Sendable {
    enum Role: Equatable, Sendable {
        case watching
        /// This scaler is about to become active. It first waits for the last state of its
        /// predecessor and for the provisioner's list, and changes nothing before that.
        case preparing(since: Moment)
        case acting(since: Moment)
    }

    var role = Role.watching
    /// See `ScalerSettings.yieldFor`.
    private let yieldFor: Duration
    /// When a scaler with a lower id last shared its state, and whether any other scaler ever did.
    private var lowerSharedAt: Moment?
    private var hasSeenOthers = false
    /// Until when this scaler still shares its state after it stopped acting.
    private var handOverUntil: Moment?

    init(yieldFor: Duration) { self.yieldFor = yieldFor }

    var actingSince: Moment? { if case .acting(let since) = role { since } else { nil } }
    var isActing: Bool { actingSince != nil }

    /// Whether this scaler sends its state to the others.
    func sharesState(at now: Moment) -> Bool { isActing || handOverUntil.map { now < $0 } ?? false }

    /// The name of the node with the active scaler, as this one sees it.
    func activeName(in cluster: ClusterState?) -> String? {
        guard let cluster, let lowest = cluster.lowestScaler else { return nil }
        return lowest.id == cluster.own.id && !isActing ? nil : lowest.name
    }

    mutating func receivedState(isFromLowerID: Bool, at now: Moment) {
        hasSeenOthers = true
        if isFromLowerID { lowerSharedAt = now }
    }

    /// - Returns: the new role; nil if it stays.
    mutating func update(in cluster: ClusterState?, hasList: Bool, at now: Moment) -> Role? {
        guard let cluster, cluster.lowestScaler?.id == cluster.own.id,
            lowerSharedAt.map({ now - $0 >= yieldFor }) ?? true
        else {
            guard role != .watching else { return nil }
            if isActing { handOverUntil = now + yieldFor }
            role = .watching
            return role
        }
        switch role {
        case .watching: role = .preparing(since: now)
        case .preparing(let since):
            let isOnlyScaler = cluster.scalers.count <= 1 && !hasSeenOthers
            guard hasList, isOnlyScaler || now - since >= yieldFor else { return nil }
            role = .acting(since: now)
        case .acting: return nil
        }
        return role
    }

    mutating func mapTimes(_ map: (Moment) -> Moment, now: Moment) {
        switch role {
        case .watching: break
        case .preparing(let since): role = .preparing(since: map(since))
        case .acting(let since): role = .acting(since: map(since))
        }
        lowerSharedAt = lowerSharedAt.map(map)
        handOverUntil = handOverUntil.map { min(map($0), now + yieldFor) }
    }
}
