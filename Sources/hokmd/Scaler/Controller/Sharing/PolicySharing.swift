internal import Core
internal import JSON
internal import Link
internal import Policy

/// Decides whether this scaler follows its own policy file or another scaler's. It does no I/O, and compares the
/// content of files, never their modification times.
///
/// 1. An edit on any scaler becomes the cluster's policy, unless it would undo an edit on another one. Say
///    that m1 has changed `limits.max`, and the file of m2 still has the old value. Then m2 refuses an edit
///    that leaves this value as it is.
/// 2. A file that differs from the cluster's policy is *ignored*, unless a later edit has outdated it.
/// 3. If all scalers have the same ignored file, that file decides.
///
/// The cluster's policy is a register in which the last writer wins. Each scaler announces the stamp of its
/// edition, and the others fetch a newer one. The shipped policy counts only as an edit that a scaler has seen.
struct PolicySharing: Equatable, Sendable {
    /// This scaler's policy file.
    struct OwnFile: Equatable, Sendable {
        var node, path: String
        /// A `ScalingPolicy.sharedText`.
        var text: String
        /// Whether it is the default policy.
        var isShipped: Bool

        var digest: UInt64 { PolicyEdition.digest(of: text) }
    }

    private(set) var own: OwnFile
    /// Nil while this scaler follows its own file and has none to offer.
    private(set) var edition: PolicyEdition?
    /// Whether the file has changed while the scaler was stopped. `update` judges that edit.
    private var isEdited = false
    private var isOutdated: Bool
    /// The content of the file before the edits that were refused.
    private var base: String
    /// The time of the newest stamp that any scaler has announced.
    private var newestTime: Int64 = 0
    private var agreedSince: Moment?

    /// The edited scaler may only be restarting, and is back within this time.
    static let agreementTime = Duration.seconds(30)

    /// - Parameter stored: the `record` of the last run.
    init(_ file: OwnFile, stored: JSONValue?) {
        own = file
        edition = PolicyEdition(json: stored?["edition"])
        base = stored?["base"]?.string ?? file.text
        isOutdated = file.isShipped
        guard let digest = stored?["own"]?.string else { return }
        isEdited = digest != String(file.digest, radix: 16) || stored?["edited"] == .bool(true)
        isOutdated = edition == nil ? file.isShipped : stored?["ignored"] != .bool(true)
    }

    /// What a restart needs.
    var record: JSONValue {
        [
            "own": .string(String(own.digest, radix: 16)), "edition": edition?.json ?? .null,
            "base": .string(base), "ignored": .bool(isIgnored), "edited": .bool(isEdited),
        ]
    }

    /// The edition that decides instead of this scaler's file; nil if the file decides.
    var foreign: PolicyEdition? { isEdited || edition?.text == own.text ? nil : edition }

    var isIgnored: Bool { foreign != nil && !isOutdated }

    /// The settings of the cluster that the file's refused edit would undo; empty without such an edit.
    var undone: [String] {
        guard isIgnored, base != own.text else { return [] }
        return edition?.undone(byEditFrom: base, to: own.text) ?? []
    }

    /// Handles a valid content of the file. Comments and the provisioner are not part of `text`.
    mutating func fileChanged(to text: String, at now: Moment) {
        guard text != own.text else { return }
        own.text = text
        own.isShipped = false
        if !isEdited { handleEdit(at: now) }
    }

    private mutating func handleEdit(at now: Moment) {
        isEdited = false
        // The operator may have taken a refused edit back.
        isOutdated = own.text == base
        guard let foreign else {
            // A copy of the cluster's policy is no new edition.
            if edition == nil { publish(at: now) }
            base = own.text
            return
        }
        if foreign.undone(byEditFrom: base, to: own.text).isEmpty { publish(at: now) }
    }

    private mutating func publish(at now: Moment) {
        let former = edition?.stamp.time ?? 0
        edition = PolicyEdition(
            own.text, node: own.node, file: own.path,
            time: max(now.milliseconds, max(newestTime, former) + 1), follows: former)
        base = own.text
    }

    /// Handles the stamps of the other scalers.
    ///
    /// - Returns: the stamp to fetch; nil if this scaler is up to date.
    mutating func observe(_ stamps: [PolicyStamp]) -> PolicyStamp? {
        guard let newest = stamps.max(), isNewer(newest) else { return nil }
        newestTime = max(newestTime, newest.time)
        return newest
    }

    mutating func adopt(_ other: PolicyEdition) {
        guard isNewer(other.stamp) else { return }
        // The same policy under a new stamp, as from a successor, is no later edit.
        if let edition, other.text != edition.text, !isEdited {
            // Two scalers may be edited before either has the other's edition. The earlier edit is ignored then.
            let isOwnEdit = edition.node == own.node && edition.follows != nil
            isOutdated = !(isOwnEdit && (other.follows ?? .max) < edition.stamp.time)
            base = own.text
        }
        edition = other
    }

    /// Applies the rules that need the cluster's newest edition. Call it regularly while this scaler has that.
    ///
    /// - Parameters:
    ///   - others: the files of the other scalers; nil for one that does not report its file.
    ///   - isAuthorGone: whether the scaler whose file decides has failed or stopped.
    mutating func update(
        beside others: [PolicyFileReport?], isAuthorGone: Bool, isActing: Bool, at now: Moment
    ) {
        if let foreign, foreign.node == own.node, base == own.text, !own.isShipped {
            // This scaler has no record of its file, but the edition shows what the file was.
            base = foreign.text
            isEdited = true
        }
        if isEdited { handleEdit(at: now) }
        if edition == nil, isActing, !own.isShipped {
            // Any edit outranks a file that no scaler has seen change.
            edition = PolicyEdition(own.text, node: own.node, file: own.path, time: 1)
        }
        if isAuthorGone, let edition, edition.text == own.text {
            self.edition = PolicyEdition(
                own.text, node: own.node, file: own.path, time: edition.stamp.time + 1)
        }
        let isAgreed = isIgnored && others.allSatisfy { $0 == report }
        agreedSince = isAgreed ? min(agreedSince ?? now, now) : nil
        if let agreedSince, now - agreedSince >= Self.agreementTime { publish(at: now) }
    }

    var report: PolicyFileReport { PolicyFileReport(digest: own.digest, isIgnored: isIgnored) }

    private func isNewer(_ stamp: PolicyStamp) -> Bool { edition.map { $0.stamp < stamp } ?? true }
}
