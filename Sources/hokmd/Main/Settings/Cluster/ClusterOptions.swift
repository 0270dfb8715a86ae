import Core
import FoundationEssentials

/// The players' options of a cluster, with the content of their files (docs/decisions/trust.md#shared-options).
///
/// It is a last-writer-wins register for each `SharedGroup`, so nodes that merge their copies in any order agree.
/// Only the node that owns a group changes or removes it. So a group outlives that node, and a new machine
/// without any options removes none.
struct ClusterOptions: Codable, Equatable, Sendable {
    /// It is empty for a group that its owner has removed.
    struct Content: Codable, Equatable, Sendable {
        /// By the option's name. The text of a path is empty.
        var options: [String: String] = [:]
        /// See `Settings.files` for the keys.
        var files: [String: Data] = [:]
    }

    struct Owner: Codable, Equatable, Sendable {
        var node: String
        /// Identifies the node's state directory; nil if it has none.
        var disk: UInt64?
    }

    struct Entry: Codable, Equatable, Sendable {
        /// Seconds since 1970, but always above the version that it replaces.
        var version: Int64
        var owner: Owner
        var content: Content
    }

    /// The name of its file in a state directory.
    static let fileName = "cluster-options.json"

    private var format = 1
    private(set) var groups: [String: Entry] = [:]

    init() {}

    /// Returns nil unless the bytes have this release's format.
    init?(bytes: [UInt8]) {
        guard let read = try? JSONDecoder().decode(Self.self, from: Data(bytes)), read.format == 1,
            read.groups.values.allSatisfy({ $0.version < .max / 2 })
        else { return nil }
        self = read
    }

    /// Equal values have equal bytes.
    var bytes: [UInt8] {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return Array((try? encoder.encode(self)) ?? Data())
    }

    /// The value for `Metadata.optionsDigest`, which is never 0.
    static func digest(of bytes: [UInt8]) -> UInt32 {
        UInt32(truncatingIfNeeded: ShortHash.number(of: bytes)) | 1
    }

    mutating func merge(_ other: ClusterOptions) {
        groups.merge(other.groups) { own, new in
            (own.version, own.owner.node) < (new.version, new.owner.node) ? new : own
        }
    }

    /// Handles what a balancer's own configuration has for a group.
    ///
    /// A balancer with a state directory takes over a group that it sets, unless another such balancer is present
    /// and owns it. Nodes without one come and go under new names, and could never remove what they had taken over.
    mutating func offer(
        _ content: Content, as group: String, by own: Owner, present: [Owner], atSeconds now: Int64
    ) {
        let former = groups[group]
        if let former, former.owner == own {
            guard content != former.content else { return }
        } else {
            guard !content.options.isEmpty else { return }
            if let former {
                let isKept =
                    former.owner.disk != nil && present.contains(former.owner)
                    && !former.content.options.isEmpty
                guard own.disk != nil, !isKept else { return }
            }
        }
        let version = max((former?.version ?? 0) + 1, now)
        groups[group] = Entry(version: version, owner: own, content: content)
    }
}
