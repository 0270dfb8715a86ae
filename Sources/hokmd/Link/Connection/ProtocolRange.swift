/// The versions of the link protocol that a node supports.
public struct ProtocolRange: Equatable, Sendable, CustomStringConvertible {
    public var oldest: UInt16
    public var newest: UInt16

    public init(_ range: ClosedRange<UInt16>) {
        oldest = range.lowerBound
        newest = range.upperBound
    }

    /// The versions that this build supports: its own and those of the minor release before it.
    /// Version 3 exists so that a node can refuse `OutdatedPeers`. Features have `Capabilities`.
    public static let ours = ProtocolRange(2...3)

    /// Returns the newest version that both nodes support.
    public func common(with other: ProtocolRange) -> UInt16? {
        let version = min(newest, other.newest)
        return version >= max(oldest, other.oldest) ? version : nil
    }

    var versions: ClosedRange<UInt16> { oldest...newest }
    var onlyNewest: ProtocolRange { ProtocolRange(newest...newest) }

    public var description: String { "\(oldest)-\(newest)" }
}
