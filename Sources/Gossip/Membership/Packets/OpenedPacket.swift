/// The result of opening a sealed packet.
enum OpenedPacket {
    case dropped
    case source(PacketSource)
    /// The sender's instance is unknown, so it must receive this challenge.
    case unproven(PacketSource, Message)
}
