/// The purpose of a link. It tells the accepting node which frames to expect.
public struct LinkPurpose: RawRepresentable, Hashable, Sendable {
    public let rawValue: UInt8

    public init(rawValue: UInt8) { self.rawValue = rawValue }

    /// Between servers: rooms and views.
    public static let node = LinkPurpose(rawValue: 1)
    /// From one event loop of a gateway: players' sessions.
    public static let gateway = LinkPurpose(rawValue: 2)
    public static let scaler = LinkPurpose(rawValue: 3)
}
