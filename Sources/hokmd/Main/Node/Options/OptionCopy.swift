import FoundationEssentials
import Glibc
import Gossip
import Keys
import Logging
import Platform

/// This node's copy of the `ClusterOptions`, and the settings that follow from it. Its methods block.
struct OptionCopy {
    /// The node's own settings, completed by the cluster's options.
    private(set) var inForce: Settings
    /// The encoded copy; empty until this node has a view, and has added its own options.
    private(set) var bytes: [UInt8] = []
    /// Whether the latest update has left work for the next one.
    private(set) var hasFailed = false
    private let settings: Settings
    private let log: Logger
    private var options = ClusterOptions()
    /// The value from which `inForce` was made, and the one in the state directory.
    private var applied = ClusterOptions()
    private var stored = ClusterOptions()
    /// The digests of the copies that this one includes.
    private var merged: Set<UInt32> = [ClusterOptions.digest(of: ClusterOptions().bytes)]
    private var latestFailure: String?
    /// Has the files that `inForce` names.
    private let folder: String

    init(_ settings: Settings, log: Logger) {
        self.settings = settings
        self.log = log
        inForce = settings
        folder =
            settings.stateDirectory.map { "\($0.text)/cluster-options" }
            ?? "\(RuntimeFolder.path)/hokmd-options-\(UInt64.random(in: 0 ... .max))"
        if let file, let read = try? File.read(file, bytesMax: OptionTransfer.bytesMax) {
            stored = ClusterOptions(bytes: read) ?? stored
            options = stored
        }
    }

    private var file: String? {
        settings.stateDirectory.map { "\($0.text)/\(ClusterOptions.fileName)" }
    }

    /// Whether `inForce` has the options of all nodes that could have any.
    func isComplete(in snapshot: ClusterSnapshot) -> Bool {
        !bytes.isEmpty && applied == options
            && snapshot.participants.allSatisfy {
                $0.isLaunched || $0.modes == .server || merged.contains($0.metadata.optionsDigest)
            }
    }

    mutating func update(in snapshot: ClusterSnapshot, keyring: Keyring) {
        let before = options
        hasFailed = false
        fetch(in: snapshot, keyring: keyring)
        if snapshot.view != nil {
            if settings.mode.hasBalancer, !settings.isLaunched { offer(in: snapshot) }
            if options != before || bytes.isEmpty {
                bytes = options.bytes
                merged.insert(ClusterOptions.digest(of: bytes))
            }
        }
        do {
            if applied != options, settings.playersAddress != nil { try apply() }
            if stored != options, let file {
                try AtomicFile.write(options.bytes, to: file, draft: "\(file).new")
                stored = options
            }
            latestFailure = nil
        } catch {
            hasFailed = true
            let reason = Failure.reason(of: error)
            guard exchange(&latestFailure, with: reason) != reason else { return }
            log.error("cluster's options not written", metadata: ["reason": "\(reason)"])
        }
    }

    /// Deletes the files of a node without a state directory.
    func close() {
        // Most nodes have never made the folder.
        if file == nil { try? FileManager.default.removeItem(atPath: folder) }
    }

    /// Asks one member for each copy that is new. The next update asks another one if that fails.
    private mutating func fetch(in snapshot: ClusterSnapshot, keyring: Keyring) {
        let holders = Dictionary(grouping: snapshot.participants, by: \.metadata.optionsDigest)
        for (digest, members) in holders where digest != 0 && !merged.contains(digest) {
            guard let member = members.randomElement(),
                let other = OptionTransfer.fetch(from: member, keyring: keyring)
            else {
                hasFailed = true
                continue
            }
            options.merge(other)
            merged.insert(digest)
        }
    }

    private mutating func offer(in snapshot: ClusterSnapshot) {
        func owner(_ member: ClusterMember) -> ClusterOptions.Owner {
            .init(
                node: member.name, disk: member.metadata.hasStoreDisk ? member.metadata.disk : nil)
        }
        let present = snapshot.participants.filter { $0.modes.contains(.balancer) }.map(owner)
        for group in SharedGroup.all {
            guard let content = group.content(of: settings) else { continue }
            options.offer(
                content, as: group.name, by: owner(snapshot.own), present: present,
                atSeconds: SystemClock.seconds)
        }
    }

    private mutating func apply() throws {
        var new = settings
        for group in SharedGroup.all {
            guard let entry = options.groups[group.name], group.follows(entry.content, in: settings)
            else { continue }
            try group.apply(entry.content, to: &new, folder: folder)
            guard entry != applied.groups[group.name] else { continue }
            let names = entry.content.options.keys.sorted().joined(separator: ",")
            log.notice(
                "following options", metadata: ["of": "\(entry.owner.node)", "options": "\(names)"])
        }
        inForce = new
        applied = options
    }
}
