internal import Gossip
internal import RoomMessages
internal import StoreMessages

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

extension SiteEntry {
    var summary: String {
        "\(key) \(event?.rawValue ?? "order") \(fingerprint % 1_000)\(isDelivered ? " delivered" : "")"
    }
}

extension MatchAnswer {
    var summary: String {
        switch self {
        case .created(let json): "created \(String(decoding: json, as: UTF8.self))"
        case .found(let json): "found \(String(decoding: json, as: UTF8.self))"
        default: "\(self)"
        }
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
