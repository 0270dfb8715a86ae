internal import Core
internal import JSON
internal import Link
internal import Policy

/// Decides whether this scaler follows its own policy file or another scaler's. It does no I/O.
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
///
/// So a node that joins changes nothing. If its file is newer than the edition, the operator may be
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
        var edition: PolicyEdition { PolicyEdition(text, node: node, file: path, time: since) }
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
        edition = PolicyEdition(json: stored?["edition"])
        guard let digest = stored?["own"]?.string else {
            if wasMember, !own.isShipped { edition = own.edition }
            return
        }
        if digest == own.digest {
            own.since = Moment(json: stored?["since"])?.milliseconds ?? own.since
        } else if own.since > (edition?.stamp.time ?? 0) {
            edition = own.edition
        } else if edition?.node == own.node {
            // An older file is back. Other scalers return the edition, and a single one follows the file.
            edition = nil
        }
    }

    /// What a restart needs.
    var record: JSONValue {
        ["own": .string(own.digest), "since": .int(own.since), "edition": held?.json ?? .null]
    }

    /// The edition that this scaler offers to the others.
    var held: PolicyEdition? { if case .holding = tenure { edition } else { nil } }

    /// The edition that decides instead of this scaler's file; nil if both have the same content.
    var foreign: PolicyEdition? { edition?.text == own.text ? nil : edition }

    /// Handles a valid content of the file. Comments and the provisioner are not part of `text`.
    mutating func fileChanged(to text: String, at now: Moment) {
        guard text != own.text else { return }
        own.since = max(now.milliseconds, max(newestTime, edition?.stamp.time ?? 0) + 1)
        own.text = text
        own.isShipped = false
        edition = own.edition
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
        edition = other
        tenure = isDeployed ? .borrowing(now) : .holding
    }

    /// Call this while the scaler acts and is up to date.
    mutating func offerOwnFile() {
        if edition == nil, !own.isShipped, case .holding = tenure { edition = own.edition }
    }

    private func isNewer(_ stamp: PolicyStamp) -> Bool { edition.map { $0.stamp < stamp } ?? true }
}
