/// A change of the cluster's keys that an operator requests. A rotation consists of add, use and
/// remove. Each step must be complete before the next one starts.
public enum KeyChange: Sendable {
    /// Changes nothing. The result lists the keys of each member.
    case list
    case add(Key)
    /// Makes the key the primary, which seals all packets from now on.
    case use(UInt32)
    /// Removes the key. Members refuse this if they used the key within the last minute. Seat
    /// tokens that were sealed with it stay valid.
    case remove(UInt32)
    /// Removes the key even if it is in use, and invalidates the seat tokens that were sealed with
    /// it. If a member's answer still lists the key, the member has not received the revocation
    /// yet, and the caller must try again.
    case revoke(UInt32)
}
