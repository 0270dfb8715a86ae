public import Core
public import Link
public import RoomMessages
public import StoreMessages

/// A decoded frame that a server received on a link.
///
/// Frames that the server forwards keep their encoding, because it may have fields of a newer
/// version.
public enum ServerLinkMessage: Sendable {
    case sessions(FrameBatch<GatewayFrame>)
    case peers(FrameBatch<PeerFrame>)
    case store(FrameBatch<StoreFrame>)
    indirect case load(NodeReport.Load)
    case loads(LoadDigest)
    indirect case nodeReport(NodeReport, encoded: [UInt8])
    indirect case scaler(ScalerMessage, encoded: [UInt8])
    case weight(factor: UInt32)
    case role(ServerRole)
    /// A frame of another release, which is ignored.
    case unknown

    public init(_ type: FrameType, decoding bytes: RawSpan) throws(WireError) {
        switch type {
        case .sessions: self = .sessions(try FrameBatch(decoding: bytes))
        case .peers: self = .peers(try FrameBatch(decoding: bytes))
        case .store: self = .store(try FrameBatch(decoding: bytes))
        case .load: self = .load(try NodeReport.Load(decoding: bytes))
        case .loads: self = .loads(try LoadDigest(decoding: bytes))
        case .nodeReport:
            self = .nodeReport(try NodeReport(decoding: bytes), encoded: Self.array(bytes))
        case .scaler: self = .scaler(try ScalerMessage(decoding: bytes), encoded: Self.array(bytes))
        case .weight:
            let factor = try ServerWeight.decode(bytes)
            self = try ServerRole.decode(bytes).map { .role($0) } ?? .weight(factor: factor)
        default: self = .unknown
        }
    }

    /// The number of the sender's view; 0 if the message has none.
    var view: UInt64 {
        switch self {
        case .sessions(let batch): batch.view
        case .peers(let batch): batch.view
        case .store(let batch): batch.view
        case .load, .loads, .nodeReport, .scaler, .weight, .role, .unknown: 0
        }
    }

    private static func array(_ bytes: RawSpan) -> [UInt8] { bytes.withUnsafeBytes { Array($0) } }
}

/// Decodes the batches of moves and copies in the memory of the previous ones.
struct ServerLinkDecoder {
    private var sessions = FrameBatch<GatewayFrame>(view: 0, frames: [])
    private var peers = FrameBatch<PeerFrame>(view: 0, frames: [])

    mutating func decode(_ type: FrameType, _ bytes: RawSpan) throws(WireError) -> ServerLinkMessage
    {
        switch type {
        case .sessions:
            try sessions.decode(bytes)
            return .sessions(sessions)
        case .peers:
            try peers.decode(bytes)
            return .peers(peers)
        default: return try ServerLinkMessage(type, decoding: bytes)
        }
    }
}
