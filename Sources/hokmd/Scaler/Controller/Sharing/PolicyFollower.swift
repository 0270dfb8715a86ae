internal import Calls
internal import Core
internal import Gossip
internal import JSON
internal import Link
internal import Logging
internal import NIOCore
internal import NIOPosix
internal import Policy

/// Drives a `PolicySharing`: fetches the editions of other scalers, and stores this scaler's. Must be used
/// on the scaler's event loop only.
final class PolicyFollower {
    /// What a scaler starts with.
    struct Start: Sendable {
        var sharing: PolicySharing
        /// The policy in force.
        var policy: ScalingPolicy
        /// The edition of the last run.
        var stored: ScalingPolicy?

        /// Blocks on the disk.
        init(_ options: ScalerOptions, node: String, store: ScalerStore?) {
            let own = options.policy
            let file = PolicySharing.OwnFile(
                node: node, path: options.policyFile ?? DefaultPolicy.name, text: own.sharedText,
                isShipped: DefaultPolicy.isShipped(own))
            sharing = PolicySharing(file, stored: store?.policyRecord())
            policy = own
            guard let edition = sharing.edition, edition.text != own.sharedText else { return }
            if case .loaded(let shared) = options.ports.parse(Array(edition.text.utf8), own) {
                stored = shared
                if sharing.foreign != nil { policy = shared }
            } else {
                sharing = PolicySharing(file, stored: nil)
            }
        }
    }

    /// Receives the policy in force when another scaler's edition changes it.
    var onChange: (ScalingPolicy) -> Void = { _ in }
    private(set) var sharing: PolicySharing
    /// The newest edition that this scaler can't use, and why.
    private(set) var refusal: (stamp: PolicyStamp, reason: String)?
    /// Whether this scaler has had the cluster's policy at some time since its start.
    private(set) var hasCaughtUp = false
    /// Why this scaler's file is not in force; nil if it is, or if a later edit has outdated it.
    private(set) var ignoredEdit: String?
    private(set) var ignoredCount = 0
    private var own, inForce: ScalingPolicy
    /// The policy of the latest edition that this scaler has fetched or stored.
    private var adopted: ScalingPolicy?
    private var saved: (record: JSONValue, own: String, copy: String?)?
    /// Whether the scaler whose file decides is no longer in the cluster.
    private var isAuthorGone = false
    private var isFetching = false
    private let began = ContinuousClock.now
    private let ports: ScalerPorts
    private let reports: ReportStore
    private let store: ScalerStore?
    private let loop: any EventLoop
    private let disk: NIOThreadPool
    private let log: Logger

    /// After this time a starting scaler no longer waits for scalers that send no reports.
    private static let catchingUpMax = Duration.seconds(10)
    /// Other nodes get only 400 bytes of an alarm.
    private static let settingsNamedMax = 3
    private static let copyHeading =
        "# The cluster's policy. An edit counts only in a scaler's policy file, so copy this there.\n"

    init(
        _ start: Start, _ options: ScalerOptions, reports: ReportStore, store: ScalerStore?,
        loop: any EventLoop, disk: NIOThreadPool, log: Logger
    ) {
        sharing = start.sharing
        inForce = start.policy
        adopted = start.stored
        own = options.policy
        ports = options.ports
        self.reports = reports
        self.store = store
        self.loop = loop
        self.disk = disk
        self.log = log
        save()
    }

    /// The file that decides. If no scaler has it any longer, this is the copy in the state directory.
    var origin: PolicyStatus.Origin {
        let own = sharing.own
        guard let edition = sharing.edition else { return .init(node: own.node, file: own.path) }
        if edition.node != own.node, !isAuthorGone {
            return .init(node: edition.node, file: edition.file)
        }
        let copy = store?.policyCopyPath ?? "the cluster's policy"
        return .init(node: own.node, file: sharing.foreign == nil ? own.path : copy)
    }

    /// What an operator can do about `ignoredEdit`.
    var advice: String {
        let copying = store.map { "copy \($0.policyCopyPath) over the file" }
        let here = "\(copying ?? "add these settings to the file"), and edit it again."
        return origin.node == sharing.own.node
            ? "First \(here)" : "Edit \(origin.file) on \(origin.node) instead. Or \(here)"
    }

    /// Handles a new content of this scaler's file, which the scaler accepts.
    ///
    /// - Returns: the policy in force.
    func fileChanged(to policy: ScalingPolicy) -> ScalingPolicy {
        own = policy
        sharing.fileChanged(to: policy.sharedText, at: .now)
        save()
        if sharing.foreign != nil {
            inForce.provisioner = policy.provisioner
            log.notice("policy file does not decide", metadata: ["decides": "\(origin.node)"])
        } else {
            if policy.isIdleEdit(of: inForce) {
                let reason = "the selected policy, \(policy.active), does not use what has changed"
                log.warning("policy edit has no effect yet", metadata: ["reason": "\(reason)"])
            }
            inForce = policy
        }
        return inForce
    }

    /// Compares this scaler's edition with the other scalers' editions. Call it at least once a second.
    func poll(_ snapshot: ClusterSnapshot, isActing: Bool) {
        let scalers = snapshot.participants.filter { $0.metadata.scalerRank != nil }
        let others = scalers.filter { $0.id != snapshot.own.id }
            .map { (id: $0.id, status: reports.status(of: $0.id)) }
        let stamps = others.compactMap { $0.status?.metrics?.policy }
        let wanted = sharing.observe(stamps)
        if wanted != refusal?.stamp { refusal = nil }
        let isCurrent =
            wanted == nil && snapshot.view != nil && others.allSatisfy { $0.status != nil }
        hasCaughtUp = hasCaughtUp || isCurrent || .now - began > Self.catchingUpMax
        let author = sharing.edition?.node ?? sharing.own.node
        isAuthorGone = author != sharing.own.node && !scalers.contains { $0.name == author }
        if isCurrent {
            let before = sharing
            sharing.update(
                beside: others.map { $0.status?.policyFile }, isAuthorGone: isAuthorGone,
                isActing: isActing, at: .now)
            if sharing != before { follow() }
        }
        guard let wanted, refusal == nil, !isFetching,
            let holder = others.first(where: { $0.status?.metrics?.policy == wanted })
        else { return }
        fetch(from: holder.id)
    }

    private func fetch(from holder: NodeID) {
        isFetching = true
        loop.makeFutureWithTask { [reports, disk, ports, own] in
            let bytes = try await reports.queries.send(
                GetPolicyEdition(), to: holder, named: "\(holder)",
                within: QueryLimits.answerTimeMax)
            guard let edition = PolicyEdition(json: try? JSONValue.parse(bytes))
            else { throw QueryFailure.noAnswer }
            return (
                edition, try await disk.runIfActive { ports.parse(Array(edition.text.utf8), own) }
            )
        }.assumeIsolated().whenComplete { [self] result in
            isFetching = false
            if let (edition, change) = try? result.get() { receive(edition, change) }
        }
    }

    private func receive(_ edition: PolicyEdition, _ change: PolicyChange) {
        guard case .loaded(let policy) = change else {
            guard case .refused(let reason) = change else { return }
            refusal = (
                edition.stamp, "\(edition.file) of \(edition.node) is invalid here: \(reason)"
            )
            return log.error("policy refused", metadata: ["reason": "\(refusal?.reason ?? "")"])
        }
        sharing.adopt(edition)
        guard sharing.edition == edition else { return }
        isAuthorGone = false
        adopted = policy
        follow()
    }

    /// Puts the policy in force that decides now.
    private func follow() {
        save()
        guard var policy = sharing.foreign == nil ? own : adopted,
            policy.sharedText != inForce.sharedText
        else { return }
        policy.provisioner = own.provisioner
        inForce = policy
        let fields = [("of", origin.node), ("file", origin.file), ("policy", policy.active)]
        log.notice("policy adopted", metadata: Logger.Metadata(fields.map { ($0, "\($1)") }) { $1 })
        ports.auditEvent("policy adopted", fields)
        onChange(policy)
    }

    private func save() {
        reportIgnoredEdit()
        let record = sharing.record
        let copy = sharing.foreign.map { Self.copyHeading + $0.text + own.provisioner.text }
        let text = own.sharedText + own.provisioner.text
        guard let store, saved.map({ $0 != (record, text, copy) }) ?? true else { return }
        saved = (record, text, copy)
        disk.runIfActive(eventLoop: loop) {
            try store.save(policyRecord: record, own: text, copy: copy)
        }
        .whenFailure { [log] in log.error("policy not saved", metadata: ["reason": "\($0)"]) }
    }

    private func reportIgnoredEdit() {
        let undone = sharing.undone
        let named = undone.prefix(Self.settingsNamedMax).joined(separator: ", ")
        let more = undone.count > Self.settingsNamedMax ? ", and more" : ""
        let path = sharing.own.path
        let reason =
            undone.isEmpty
            ? "\(path) differs from the cluster's policy"
            : "the edit of \(path) would undo a newer one (\(named)\(more))"
        let former = exchange(&ignoredEdit, with: sharing.isIgnored ? reason : nil)
        guard let ignoredEdit, ignoredEdit != former else { return }
        ignoredCount += 1
        log.error("policy refused", metadata: ["reason": "\(ignoredEdit). \(advice)"])
        ports.auditEvent("policy refused", [("file", sharing.own.path), ("reason", ignoredEdit)])
    }
}
