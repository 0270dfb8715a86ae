/// The limits of links, apart from times.
public struct LinkLimits: Equatable, Sendable {
    /// The size of a frame's payload in bytes. A peer that announces a larger one sends invalid
    /// data.
    public var frameBytesMax = 1 << 20
    /// The highest value that `frameBytesMax` may be set to.
    public static let frameBytesCeiling = 16 << 20
    /// How many bytes may wait to be written to the socket: as much as a fast network transmits in
    /// `LinkTiming.silenceMax`.
    ///
    /// Above this limit, the link ends if the socket accepts nothing for that time, so that both
    /// nodes notice. The queue may be longer while the socket makes progress, because all rooms of
    /// a full server are larger and are sent at once.
    public var queueBytesMax = 16 << 20
    /// The number of waiting bytes and frames above which the link always ends.
    public var queueBytesCeiling = 256 << 20
    public var queueFramesMax = 1 << 17
    /// The number of incoming links and handshakes at one time: four event loops of 200 balancers,
    /// with some reserve.
    public var acceptedMax = 1_024
    /// The number of those whose peer has not yet proved that it knows the cluster key.
    public var handshakesMax = 128

    public init() {}
}
