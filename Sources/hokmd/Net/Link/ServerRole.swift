public import Core
public import Gossip

/// The part that the scaler assigns to a server during a rollout (docs/decisions/rooms.md#canaries).
///
/// A role changes only the server's weight and state in the view, and the codes of new rooms. So
/// all nodes compute the same owners without knowing the roles.
public enum ServerRole: Hashable, Sendable {
    case active
    /// The server holds no rooms and no copies while another server is serving.
    case standby
    /// All canaries together get this share of the new rooms, 0...100, and few running rooms.
    case canary(percent: Int)

    /// A canary owns about one of this many room codes, or a hundredth of its usual share if that
    /// is more. With fewer codes, the search for one would take too long.
    private static let codesPerCanaryCode = 500
    /// A server that takes no new rooms keeps this part of its weight, so that a check finds a code for it soon.
    private static let idleDivisor: UInt32 = 1_250

    /// Nil unless the server is a canary.
    public var canaryPercent: Int? {
        if case .canary(let percent) = self { min(max(percent, 0), 100) } else { nil }
    }

    var takesNewRooms: Bool { self != .standby && canaryPercent != 0 }

    /// The weight for load reports.
    public func reportedWeight(usual: UInt32) -> UInt32 {
        takesNewRooms ? max(1, UInt32(Int(usual) * (canaryPercent ?? 100) / 100)) : 0
    }

    /// The weight in a view with this number of servers. It does not depend on a canary's share,
    /// so no room moves when the share grows.
    public func viewWeight(usual: UInt32, servers: Int) -> UInt32 {
        guard takesNewRooms else { return max(1, usual / Self.idleDivisor) }
        let usual = Int(usual)
        let weight =
            switch self {
            case .active, .standby: usual
            case .canary: max(1, usual / 100, usual * servers / Self.codesPerCanaryCode)
            }
        return UInt32(clamping: weight)
    }

    /// Whether the view has followed the announcement of a server that reports this role.
    public func isInEffect(for server: View.Server, metadata: Metadata) -> Bool {
        guard server.weight == View.Server.clamped(metadata.capacity) else { return false }
        return self == .standby
            ? metadata.isOnStandby && server.state != .serving
            : metadata.state == .ready && server.state == .serving
    }

    // MARK: Encoding

    /// The payload of a frame of type `weight`: a `ServerWeight`, followed by the role.
    public func encode() -> [UInt8] { ServerWeight.encode(takesNewRooms ? 1 : 0) + [code] }

    /// Reads a frame of type `weight`. Returns nil if it has no role that this version supports.
    public static func decode(_ bytes: RawSpan) throws(WireError) -> ServerRole? {
        var reader = WireReader(bytes)
        _ = try reader.count(max: Int(ServerWeight.max))
        return reader.remaining > 0 ? ServerRole(code: try reader.byte()) : nil
    }

    /// Code 103 is reserved.
    var code: UInt8 {
        switch self {
        case .canary: UInt8(canaryPercent ?? 0)
        case .active: 101
        case .standby: 102
        }
    }

    init?(code: UInt8) {
        let roles: [ServerRole] = [.canary(percent: Int(code)), .active, .standby]
        guard let role = roles.first(where: { $0.code == code }) else { return nil }
        self = role
    }
}

/// The weight that the scaler assigns to a server. A server receives new rooms in proportion to its
/// weight.
public enum ServerWeight {
    public static let max: UInt32 = 1_000

    public static func encode(_ weight: UInt32) -> [UInt8] {
        var writer = WireWriter(reserving: 4)
        writer.varint(UInt64(min(weight, Self.max)))
        return writer.bytes
    }

    public static func decode(_ bytes: RawSpan) throws(WireError) -> UInt32 {
        var reader = WireReader(bytes)
        return UInt32(try reader.count(max: Int(Self.max)))
    }
}
