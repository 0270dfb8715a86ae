internal import Core
internal import Game
internal import Gossip
internal import StoreMessages

/// Describes a value of the store for the trace, without records and empty fields. It uses
/// reflection, because the contents of disk jobs are internal.
func brief(_ value: Any) -> String {
    let mirror = Mirror(reflecting: value)
    if mirror.displayStyle == .optional {
        return mirror.children.first.map { brief($0.value) } ?? "-"
    }
    switch value {
    case let bytes as [UInt8]: return bytes.isEmpty ? "-" : "\(bytes.count) B"
    case let view as View: return "\(view.number)"
    case let position as StorePosition:
        return "\(position.view).\(position.number)#\(position.stamp % 1_000)"
    case let room as SavedRoom: return "r\(room.revision) \(room.isExact ? "exact" : "checkpoint")"
    case let entry as SiteEntry: return entry.summary + (entry.isPruned ? " pruned" : "")
    case is RoomCode, is NodeID: return "\(value)"
    default: break
    }
    let fields = mirror.children.filter { !["ticket", "lineage"].contains($0.label) }.compactMap {
        label, value -> String? in
        let text = brief(value)
        guard let label, !label.hasPrefix(".") else { return text }
        return mirror.displayStyle != .enum && ["-", "false", "0", "()"].contains(text)
            ? nil : "\(label) \(text)"
    }
    guard !mirror.children.isEmpty else { return "\(value)" }
    return mirror.displayStyle == .enum ? fields.joined() : "(\(fields.joined(separator: ", ")))"
}
