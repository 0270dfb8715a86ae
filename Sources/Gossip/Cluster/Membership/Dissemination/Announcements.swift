public import Core

/// Stores recent broadcasts so that this node can pass them on, and their keys so that it handles
/// each one only once.
struct Announcements: Sendable {
    private var number: UInt32 = 0
    private var queued: [(key: UInt64, announcement: Announcement)] = []
    /// A ring buffer of the keys of recent announcements.
    private var seen: [UInt64] = []
    private var seenSet: Set<UInt64> = []
    private var next = 0

    var count: Int { queued.count }

    /// Creates an announcement of this node. Returns the key that identifies it in `Dissemination`.
    mutating func make(_ bytes: [UInt8], origin: NodeID, instance: UInt64) -> UInt64 {
        number += 1
        let announcement = Announcement(
            origin: origin, instance: instance, number: number, bytes: bytes)
        return add(announcement) ?? 0
    }

    /// Adds an announcement and returns its key. Returns nil if the announcement was added before.
    mutating func add(_ announcement: Announcement) -> UInt64? {
        let key = Announcements.key(of: announcement)
        guard seenSet.insert(key).inserted else { return nil }
        if seen.count < GossipLimits.announcementsRememberedMax {
            seen.append(key)
        } else {
            seenSet.remove(seen[next])
            seen[next] = key
            next = (next + 1) % GossipLimits.announcementsRememberedMax
        }
        if queued.count == GossipLimits.announcementsQueuedMax { queued.removeFirst() }
        queued.append((key, announcement))
        return key
    }

    /// Nil if newer announcements have displaced this one.
    subscript(key: UInt64) -> Announcement? {
        queued.first { $0.key == key }?.announcement
    }

    /// The FNV-1a hash of the origin, its instance and the announcement's number.
    private static func key(of announcement: Announcement) -> UInt64 {
        var hash: UInt64 = 0xCBF2_9CE4_8422_2325
        for part in [
            announcement.origin.rawValue, announcement.instance, UInt64(announcement.number),
        ] {
            for shift in 0..<8 {
                hash = (hash ^ (part >> UInt64(8 * shift) & 0xFF)) &* 0x100_0000_01B3
            }
        }
        return hash
    }
}

/// A broadcast to all members. Delivery is unordered and best effort, and each member receives it
/// once.
public struct Announcement: Equatable, Sendable {
    public var origin: NodeID
    public var instance: UInt64
    /// Counts the announcements of this instance.
    public var number: UInt32
    public var bytes: [UInt8]
}
