/// The versions of the link protocol that a node supports.
public struct ProtocolRange: Equatable, Sendable, CustomStringConvertible {
    public var oldest: UInt16
    public var newest: UInt16

    public init(_ range: ClosedRange<UInt16>) {
        oldest = range.lowerBound
        newest = range.upperBound
    }

    /// The versions that this build supports: its own and the versions of the minor release before it. Each minor
    /// release adds one, so that the next but one can refuse it. Features have `Capabilities`.
    public static let ours = ProtocolRange(5...6)

    /// Returns the newest version that both nodes support.
    public func common(with other: ProtocolRange) -> UInt16? {
        let version = min(newest, other.newest)
        return version >= max(oldest, other.oldest) ? version : nil
    }

    var versions: ClosedRange<UInt16> { oldest...newest }

    public var description: String { "\(oldest)-\(newest)" }
}
