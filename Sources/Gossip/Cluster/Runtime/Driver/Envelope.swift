internal import Core
internal import Keys

/// The content of a direct message or a broadcast. Its first byte gives the kind.
enum Envelope {
    /// Direct message: a message of the view machine.
    case view([UInt8])
    /// Broadcast: an announcement of the program that uses gossip.
    case announcement([UInt8])
    /// Broadcast: an operator declared that this instance of a node is gone.
    case dismissal(NodeID, instance: UInt64)
    /// Broadcast: an operator ordered this instance of a node to give its rooms to other servers.
    case drain(NodeID, instance: UInt64)
    /// Direct message: the removed keys that the sender stores, for seat tokens.
    case retiredKeys([RetiredKey])
    /// Direct message: the names of nodes that the sender's view lists and that are absent.
    case names([String])
    /// Direct message: a message of the machine that follows the cluster's configuration.
    case configuration([UInt8])

    private enum Kind: UInt8 {
        case announcement = 0
        case view = 1
        case dismissal = 2
        case drain = 3
        case retiredKeys = 4
        case names = 5
        case configuration = 6
    }

    /// Returns nil for a kind that this version does not know. A newer node may have sent it.
    init?(_ bytes: [UInt8]) {
        guard let first = bytes.first, let kind = Kind(rawValue: first) else { return nil }
        switch kind {
        case .announcement: self = .announcement(Array(bytes.dropFirst()))
        case .view: self = .view(Array(bytes.dropFirst()))
        case .configuration: self = .configuration(Array(bytes.dropFirst()))
        case .dismissal, .drain:
            guard bytes.count >= 17 else { return nil }
            let id = NodeID(rawValue: Envelope.number(bytes[1..<9]))
            let instance = Envelope.number(bytes[9..<17])
            self =
                kind == .drain
                ? .drain(id, instance: instance) : .dismissal(id, instance: instance)
        case .retiredKeys:
            guard let keys = try? [RetiredKey](decoding: bytes.span.bytes.extracting(1...)) else {
                return nil
            }
            self = .retiredKeys(keys)
        case .names:
            let lines = bytes.dropFirst().split(separator: UInt8(ascii: "\n"))
            self = .names(lines.map { String(decoding: $0, as: UTF8.self) })
        }
    }

    var bytes: [UInt8] {
        switch self {
        case .announcement(let bytes): [Kind.announcement.rawValue] + bytes
        case .view(let bytes): [Kind.view.rawValue] + bytes
        case .configuration(let bytes): [Kind.configuration.rawValue] + bytes
        case .dismissal(let id, let instance):
            [Kind.dismissal.rawValue] + Envelope.bytes(id.rawValue) + Envelope.bytes(instance)
        case .drain(let id, let instance):
            [Kind.drain.rawValue] + Envelope.bytes(id.rawValue) + Envelope.bytes(instance)
        case .retiredKeys(let keys):
            [Kind.retiredKeys.rawValue] + keys.encode()
        case .names(let names): [Kind.names.rawValue] + names.joined(separator: "\n").utf8
        }
    }

    private static func bytes(_ number: UInt64) -> [UInt8] {
        (0..<8).map { UInt8(truncatingIfNeeded: number >> (8 * $0)) }
    }

    private static func number(_ bytes: ArraySlice<UInt8>) -> UInt64 {
        bytes.reversed().reduce(0) { $0 << 8 | UInt64($1) }
    }
}
