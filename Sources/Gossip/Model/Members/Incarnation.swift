internal import Core

/// The age of a member's record: the member's instance, and a counter within that instance.
///
/// Only the member itself creates a greater incarnation (invariant G1). A restart draws a new,
/// greater `instance`, so that messages about the earlier instance can't override the new one. The
/// SWIM paper has only the counter (section 4.2).
public struct Incarnation: Hashable, Comparable, Sendable {
    /// The wall-clock time of the instance's start in microseconds. The node raises it if other
    /// members remember a later one.
    public var instance: UInt64
    /// Raised when the member refutes a suspicion or changes its metadata or address.
    public var counter: UInt32

    public init(instance: UInt64, counter: UInt32 = 0) {
        self.instance = instance
        self.counter = counter
    }

    public func _rawHashValue(seed: Int) -> Int {
        (instance &+ UInt64(counter)).plainHash(seed: seed)
    }

    public static func < (one: Incarnation, other: Incarnation) -> Bool {
        (one.instance, one.counter) < (other.instance, other.counter)
    }
}
