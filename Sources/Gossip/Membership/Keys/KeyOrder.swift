/// A change of keys that every member must make.
public enum KeyOrder: Equatable, Sendable {
    /// Changes nothing. The answer lists the member's keys.
    case list
    case install([UInt8])
    case use(UInt32, generation: UInt32)
    case remove(UInt32)
}
