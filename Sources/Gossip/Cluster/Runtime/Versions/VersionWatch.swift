internal import Core
internal import Keys
internal import Logging

/// Records the nodes whose versions are incompatible with this one, for the log, the alarms and the readiness
/// check. It also stops a new server that would block an incompatible cluster.
final class VersionWatch {
    /// A node that can't join repeats its notice every 5 s, and dials links every second.
    private static let lifetime = Duration.seconds(15)

    private var entries: [String: (conflict: VersionConflict, until: Instant)] = [:]

    /// Sorted by the node's name.
    var conflicts: [VersionConflict] { entries.values.map(\.conflict).sorted { $0.node < $1.node } }

    // MARK: Gossip

    func ownNotice(key: Key, driver: GossipDriver) -> [UInt8] {
        VersionNotice(
            node: driver.options.name, release: driver.options.metadata.version,
            isWithoutCluster: driver.views.view == nil
        ).sealed(cluster: driver.options.cluster, key: key, using: &driver.generator)
    }

    /// Records the conflict that a notice shows. Returns nil unless it is a notice of this cluster.
    func receive(_ packet: [UInt8], driver: GossipDriver) -> (conflict: VersionConflict?, key: Key)?
    {
        guard
            let (notice, key) = VersionNotice.open(
                packet, cluster: driver.options.cluster, keyring: driver.swim.keyring)
        else { return nil }
        guard !notice.versions.overlaps(VersionNotice.ownVersions) else { return (nil, key) }
        let conflict = VersionConflict(
            node: notice.node, layer: .gossip,
            theirs: .init(release: notice.release, versions: notice.versions),
            ours: .init(
                release: driver.options.metadata.version, versions: VersionNotice.ownVersions))
        record(conflict, driver: driver)
        return (conflict, key)
    }

    // MARK: Links

    /// A hello names no release, so it is taken from the member's record. If that has not arrived
    /// yet, a later attempt to link records the conflict.
    func linkRefused(
        by node: String, ours: ClosedRange<UInt16>, theirs: ClosedRange<UInt16>,
        driver: GossipDriver
    ) {
        guard let release = release(of: node, driver: driver) else { return }
        let conflict = VersionConflict(
            node: node, layer: .link, theirs: .init(release: release, versions: theirs),
            ours: .init(release: driver.options.metadata.version, versions: ours))
        record(conflict, driver: driver)
        if holdsUp(NodeID(name: node), driver: driver) { driver.fail(.incompatible(conflict)) }
    }

    /// A node dials no link before it has its cluster's configuration, which an incompatible cluster never sends.
    func recordOlderMembers(driver: GossipDriver) {
        guard driver.swim.own.metadata.configurationRevision == 0 else { return }
        for member in driver.swim.table.entries.map(\.member)
        where member.status.isPresent && !member.metadata.canLink && !member.metadata.isTruncated
            && entries[member.name]?.conflict.theirs.versions == nil
        {
            let conflict = VersionConflict(
                node: member.name, layer: .link,
                theirs: .init(release: member.metadata.version, versions: nil),
                ours: .init(release: driver.options.metadata.version, versions: nil))
            record(conflict, driver: driver)
        }
    }

    /// Whether the view lists this new server beside a peer that has rooms. The peer opens no room
    /// without a link to each listed server, and voters remove a server only when it has ended.
    private func holdsUp(_ peer: NodeID, driver: GossipDriver) -> Bool {
        let own = driver.swim.own
        guard let view = driver.views.installed, own.metadata.state == .joining, peer != own.id,
            view.server(own.id)?.instance == own.incarnation.instance,
            let listed = view.server(peer), listed.state != .warming
        else { return false }
        return listed.instance == driver.swim.table[peer]?.member.incarnation.instance
    }

    // MARK: Entries

    /// Removes the conflicts that were not seen again, or whose node has another release by now.
    func expire(now: Instant, driver: GossipDriver) {
        for (node, entry) in entries {
            let release = release(of: node, driver: driver) ?? entry.conflict.theirs.release
            guard entry.until <= now || release != entry.conflict.theirs.release else { continue }
            entries[node] = nil
            driver.publisher.isChanged = true
        }
    }

    /// Nil unless the node is a present member.
    private func release(of node: String, driver: GossipDriver) -> String? {
        guard let member = driver.swim.table[NodeID(name: node)]?.member, member.status.isPresent
        else { return nil }
        return member.metadata.version
    }

    private func record(_ conflict: VersionConflict, driver: GossipDriver) {
        let former = entries[conflict.node]?.conflict
        guard former != nil || entries.count < GossipLimits.membersMax else { return }
        entries[conflict.node] = (conflict, driver.now.advanced(by: Self.lifetime))
        guard conflict != former else { return }
        driver.publisher.isChanged = true
        driver.log.error(
            "incompatible version", metadata: ["node": "\(conflict.node)", "reason": "\(conflict)"])
    }
}
