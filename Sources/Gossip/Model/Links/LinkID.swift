internal import Core

/// Identifies one link of a hub. A hub never uses an ID twice.
public struct LinkID: Hashable, Sendable {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }

    public func _rawHashValue(seed: Int) -> Int { rawValue.plainHash(seed: seed) }
}
