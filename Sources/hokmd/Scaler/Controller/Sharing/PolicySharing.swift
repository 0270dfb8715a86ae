internal import Core
internal import JSON
internal import Link
internal import Policy

/// Decides whether this scaler follows its own policy file or another scaler's. It does no I/O.
///
/// An edit on any scaler becomes the cluster's policy, unless it would undo an edit on another one. Say that
/// m1 has changed `limits.max`, and the file of m2 still has the old value. Then m2 *ignores* an edit that
/// leaves this value as it is, and tells the operator.
///
/// The cluster's policy is a register in which the last writer wins. Each scaler announces the stamp of the
/// edition that it *holds*, and the others fetch a newer one. Only these events write the register:
///
/// | event | stamp |
/// |---|---|
/// | the file changes while the scaler runs | now, and above all known stamps |
/// | the scaler starts with a file that has changed since its last run | the file's time |
/// | a member of the cluster starts for the first time with this release | the file's time |
/// | the scaler acts, and no scaler has an edition | the file's time |
/// | the edited scaler is gone, and this one's file has the same content | 1 ms after the edition |
///
/// Two scalers may be edited before either has the other's edition. The later edit wins then, and the
/// scaler with the earlier one reports its file as ignored.
///
/// A node that joins changes nothing. If its file is newer than the edition, the operator may be
/// deploying that file to new nodes. Such a node only *borrows* the edition, and returns to its file when
/// the last holder is gone. The shipped policy never counts as a change of a file that the scaler has not
/// seen before.
struct PolicySharing: Sendable {
    /// This scaler's policy file.
    struct OwnFile: Equatable, Sendable {
        var node, path: String
        /// A `ScalingPolicy.sharedText`.
        var text: String
        /// When the file got this content, in milliseconds since 1970.
        var since: Int64
        /// Whether it is the default policy.
        var isShipped: Bool

        var digest: String { String(PolicyEdition.digest(of: text), radix: 16) }

        func edition(follows: Int64? = nil) -> PolicyEdition {
            PolicyEdition(text, node: node, file: path, time: since, follows: follows)
        }
    }

    private enum Tenure {
        case holding
        /// The time is that at which a holder was last seen.
        case borrowing(Moment)
        case lapsed
    }

    private(set) var own: OwnFile
    /// Nil while this scaler follows its own file and has none to offer.
    private(set) var edition: PolicyEdition?
    /// Whether the file has an edit that is not in force, and that no later edition has answered.
    private var isIgnored = false
    /// The content of the file before the edits that were ignored.
    private var base: String
    private var tenure = Tenure.holding
    /// The time of the newest stamp that any scaler has announced.
    private var newestTime: Int64 = 0

    /// A holder that restarts is back within this time.
    static let borrowedFor = Duration.seconds(30)

    /// - Parameters:
    ///   - stored: the `record` of the last run.
    ///   - wasMember: whether the node has been in its cluster before this start.
    init(_ file: OwnFile, stored: JSONValue?, wasMember: Bool) {
        own = file
        base = file.text
        edition = PolicyEdition(json: stored?["edition"])
        guard let digest = stored?["own"]?.string else {
            if wasMember, !own.isShipped { edition = own.edition() }
            return
        }
        own.since = Moment(json: stored?["since"])?.milliseconds ?? file.since
        // Release 0.4.0 has stored no base.
        let storedBase = stored?["base"]?.string
        if digest == own.digest {
            base = storedBase ?? base
            isIgnored = stored?["ignored"] == .bool(true)
        } else if file.since > (edition?.stamp.time ?? 0) {
            base = storedBase ?? edition?.text ?? base
            handleEdit(at: file.since)
        } else {
            // An older file is back. Other scalers return the edition, and a single one follows the file.
            own.since = file.since
            isIgnored = own.text != edition?.text
            if edition?.node == own.node { edition = nil }
        }
    }

    /// What a restart needs.
    var record: JSONValue {
        [
            "own": .string(own.digest), "since": .int(own.since), "edition": held?.json ?? .null,
            "base": .string(base), "ignored": .bool(isIgnored),
        ]
    }

    /// The edition that this scaler offers to the others.
    var held: PolicyEdition? { if case .holding = tenure { edition } else { nil } }

    /// The edition that decides instead of this scaler's file; nil if both have the same content.
    var foreign: PolicyEdition? { edition?.text == own.text ? nil : edition }

    /// The settings of the cluster that the file's ignored edit would undo; empty without such an edit.
    var undone: [String] {
        guard isIgnored, let foreign else { return [] }
        return foreign.undone(byEditFrom: base, to: own.text)
    }

    /// Handles a valid content of the file. Comments and the provisioner are not part of `text`.
    mutating func fileChanged(to text: String, at now: Moment) {
        guard text != own.text else { return }
        own.text = text
        own.isShipped = false
        handleEdit(at: max(now.milliseconds, max(newestTime, edition?.stamp.time ?? 0) + 1))
    }

    private mutating func handleEdit(at time: Int64) {
        if let foreign, !foreign.undone(byEditFrom: base, to: own.text).isEmpty {
            // The operator may also have taken an ignored edit back.
            isIgnored = own.text != base
            return
        }
        if let edition, edition.text == own.text {
            // A copy of the cluster's policy is no new edition.
            own.since = edition.stamp.time
        } else {
            own.since = time
            edition = own.edition(follows: edition?.stamp.time ?? 0)
        }
        base = own.text
        isIgnored = false
        tenure = .holding
    }

    /// Handles the stamps of the other scalers, and ends a loan whose holders are gone.
    ///
    /// - Returns: the stamp to fetch; nil if this scaler is up to date.
    mutating func observe(_ stamps: [PolicyStamp], at now: Moment) -> PolicyStamp? {
        if case .borrowing(let seenAt) = tenure {
            if stamps.contains(where: { $0 == edition?.stamp }) || now < seenAt {
                tenure = .borrowing(now)
            } else if now - seenAt > Self.borrowedFor {
                edition = nil
                base = own.text
                isIgnored = false
                tenure = .lapsed
            }
        }
        guard let newest = stamps.max(), isNewer(newest) else { return nil }
        newestTime = max(newestTime, newest.time)
        return newest
    }

    mutating func adopt(_ other: PolicyEdition, at now: Moment) {
        guard isNewer(other.stamp) else { return }
        let isDeployed = own.since > other.stamp.time && !own.isShipped && own.text != other.text
        // The same policy under a new stamp, as from a successor, does not answer an ignored edit.
        if other.text != edition?.text {
            if let edition {
                let isOwnEdit = edition.node == own.node && edition.follows != nil
                isIgnored = isOwnEdit && (other.follows ?? .max) < edition.stamp.time
            }
            base = own.text
        }
        if other.text == own.text { isIgnored = false }
        edition = other
        tenure = isDeployed ? .borrowing(now) : .holding
    }

    /// Call this while the scaler acts and is up to date.
    mutating func offerOwnFile() {
        guard edition == nil else { return }
        isIgnored = false
        if !own.isShipped, case .holding = tenure { edition = own.edition() }
    }

    /// Lets this scaler's file decide if it has the cluster's policy. Call this while the scaler is up to
    /// date, and the edited one is gone.
    mutating func succeedAuthor() {
        guard let held, held.text == own.text else { return }
        own.since = held.stamp.time + 1
        edition = own.edition()
    }

    private func isNewer(_ stamp: PolicyStamp) -> Bool { edition.map { $0.stamp < stamp } ?? true }
}
