internal import Gossip
internal import Link
internal import Rooms

// Descriptions of frames for the trace, without the content of rooms.
extension PeerFrame {
    var summary: String {
        switch self {
        case .copy(let copy):
            "copy \(copy.room) \(copy.epoch)/\(copy.revision) on \(copy.base.map { "\($0)" } ?? "-")"
        case .offer(let offer):
            """
            offer \(offer.room) \(offer.epoch)/\(offer.revision) of \
            \(offer.pair.map { "\($0.id)" }) valid \(offer.validated)
            """
        case .views(let views): "views \(views.map(\.number))"
        default: "\(self)"
        }
    }
}

extension FeedFrame {
    var summary: String {
        if case .put(let stored) = self { "put \(stored.summary)" } else { "\(self)" }
    }
}

extension KeeperFrame {
    var summary: String {
        if case .orphan(let stored) = self { "orphan \(stored.summary)" } else { "\(self)" }
    }
}

extension StoredRoom {
    fileprivate var summary: String {
        "\(room) \(kind) \(epoch)/\(revision) of \(writer.id) batch \(sequence)"
    }
}

extension RoomFrame {
    var summary: String {
        switch self {
        case .output(let audience, let version, let message):
            """
            output \(audience.map(\.rawValue)) \(version.map { "\($0)" } ?? "-") \
            \(String(decoding: message.prefix(80), as: UTF8.self))
            """
        case .attached(let session, let attached, _):
            "attached \(session.rawValue) \(attached.room) version \(attached.version)"
        default: "\(self)"
        }
    }
}
