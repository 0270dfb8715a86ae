package import Core
package import Provisioners

/// A server that a scaler of this cluster launched, or that the provisioner listed. The scaler
/// keeps one entry for each in its roster.
package struct Instance: Equatable, Sendable {
    package enum Phase: String, CaseIterable, Sendable {
        /// It was requested, and does not serve yet.
        case launching
        case ready
        /// It served and is now unreachable, but the provisioner still has it. It may still run
        /// rooms.
        case lost
        /// It gives its rooms to other servers, and then leaves.
        case draining
        /// It has no rooms left, and is being ended.
        case stopping
    }

    package let id: InstanceID
    package private(set) var phase: Phase
    /// When it entered the phase.
    package private(set) var since: Moment
    /// Why it entered the phase.
    package private(set) var reason: String
    /// When it was requested, or found at the provisioner.
    package var launchedAt: Moment
    /// When the provider began to bill it; nil until it is listed. No restart and no takeover shifts this time.
    var rentedAt: Moment?
    /// The provisioner that has last listed it, or else has got its launch; see `ProvisionerSuccession`.
    var scope: ProvisionerScope?
    /// Which of the provisioner's alternatives it is launched with; 0 for the plain command.
    package var alternative = 0
    /// The version that it runs, or the requested version until that is known.
    package var version: String?
    /// Whether the launch was sent to the provisioner.
    package var isRequested = false
    /// Whether a member of this name was ever seen, and whether one was ever in the view.
    package var hasJoined = false
    package var wasInView = false
    /// Whether the node received the request to drain, and has finished.
    package var hasDrained = false
    /// Whether it drained or left without a request from the scaler. It may be restarting.
    package var leavesByItself = false
    /// Whether it was found in the provisioner's list and was missing in the roster.
    package var isOrphan = false
    /// The provisioner's name for its version, such as an image's tag, if that is known.
    var release: String?
    /// The id of the rollout whose new version it runs.
    var rollout: Int?
    /// Whether a rollout has removed its version, or the engine is emptying its machine. It is
    /// drained as soon as enough others serve.
    var isRetired = false
    /// Whether an operator has given it back; see `MachineReturn`.
    var isReturned = false
    /// The number of its `LaunchTicket`; nil unless its machine may still fetch the cluster's key.
    var ticketNumber: UInt64?

    var hasUsedInvitation = false
    /// The addresses at which players reach it, by the provisioner's list. A successor may get no list.
    var addresses: [Address] = []
    /// Nil unless an operator has asked for it as a trial.
    var trial: MachineTrial?

    var ticket: LaunchTicket? { ticketNumber.map { LaunchTicket(instance: id, number: $0) } }

    /// Whether it may have been given rooms. Any member may: a scaler does not see every view.
    var mayHaveServed: Bool { hasJoined || wasInView }

    /// Whether its launch was taken back so soon that it may be joining right now. A provisioner may
    /// report a failure although the server runs, and that server would get rooms while it is being ended.
    func mayBeJoining(at now: Moment) -> Bool {
        isRequested && !mayHaveServed && since - launchedAt < ScalerLimits.earlyLaunchTime
            && now - since < ScalerLimits.joinTime
    }

    /// Whether it is starting, and can't have had rooms. The past of an orphan is unknown.
    var isBooting: Bool { phase == .launching && !mayHaveServed && !isOrphan }

    /// Whether it has stopped serving without an order of the scaler.
    var mayBeRestarting: Bool {
        !isRetired && !isReturned && (phase == .lost || phase == .draining && leavesByItself)
    }

    /// Whether its launch is an operator's matter, and says nothing about the provisioner or its version.
    var isExempt: Bool { trial != nil || isReturned }

    var isPlanned: Bool { phase == .ready || phase == .launching }

    package init(id: InstanceID, launchedAt: Moment, version: String? = nil, reason: String) {
        self.id = id
        phase = .launching
        since = launchedAt
        self.launchedAt = launchedAt
        self.version = version
        self.reason = reason
    }

    mutating func enter(_ phase: Phase, at now: Moment, _ reason: String) {
        self.phase = phase
        since = now
        ticketNumber = nil
        self.reason = Self.bounded(reason)
        if phase == .launching || phase == .ready { leavesByItself = false }
    }

    /// Whether it runs this version, by the provisioner's name for it if that is known.
    func runs(_ name: String) -> Bool { (release ?? version) == name }

    /// - Returns: whether the entry has changed.
    mutating func copyState(of member: ClusterState.Server) -> Bool {
        let before = self
        hasJoined = true
        ticketNumber = nil
        if member.isInView { wasInView = true }
        if !member.version.isEmpty { version = member.version }
        return self != before
    }

    mutating func mapTimes(_ map: (Moment) -> Moment) {
        since = map(since)
        launchedAt = map(launchedAt)
    }

    /// Shortens a provisioner's message to `ScalerLimits.reasonBytesMax`.
    static func bounded(_ text: String) -> String {
        guard text.utf8.count > ScalerLimits.reasonBytesMax else { return text }
        return String(decoding: Array(text.utf8.prefix(ScalerLimits.reasonBytesMax)), as: UTF8.self)
    }
}
