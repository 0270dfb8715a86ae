/// A time in which no player could play, because the cluster had no balancer or no server.
public struct Outage: Equatable, Sendable {
    /// In seconds since 1970.
    public var start: Int
    public var seconds: Int
    /// Whether players had seats when it began.
    public var hasPausedRooms: Bool

    public init(start: Int, seconds: Int, hasPausedRooms: Bool = false) {
        self.start = start
        self.seconds = max(0, seconds)
        self.hasPausedRooms = hasPausedRooms
    }

    public var pauseSeconds: Double { hasPausedRooms ? Double(seconds) : 0 }
}
