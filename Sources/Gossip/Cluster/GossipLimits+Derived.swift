/// The limits that follow from the format of packets and the timing of probes.
extension GossipLimits {
    /// Bytes of a datagram's content before sealing.
    public static let plainBytesMax = packetBytesMax - PacketHeader.overheadBytes
    /// Probes that this node runs for itself at one time: those started by hints, those of the
    /// current period and those of the previous one.
    public static let probesMax = hintedProbesMax + 2 * (1 + Timing().outageProbes)
}
