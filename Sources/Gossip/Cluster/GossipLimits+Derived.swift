/// The limits that follow from the format of packets and the timing of probes.
extension GossipLimits {
    /// Bytes of a datagram's content before sealing.
    public static let plainBytesMax = packetBytesMax - PacketHeader.overheadBytes
    /// The most probes that this node runs for itself at one time: the probes that hints started, and the probes of
    /// the current and the previous period.
    public static let probesMax = hintedProbesMax + 2 * (1 + Timing().outageProbes)
}
