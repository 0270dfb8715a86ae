/// Why a disk or a database could not be read or written.
public struct StoreFailure: Error, Equatable, Sendable {
    public enum Kind: Sendable {
        /// There is no space. Reads still work, and nothing that was committed is lost.
        case full
        /// Rows may be lost. The file is rebuilt before its next use, and then has another position.
        case damaged
        case other
    }

    public let kind: Kind
    /// The cause, for operators.
    public let reason: String

    public init(_ reason: String, kind: Kind = .other) {
        self.kind = kind
        self.reason = reason
    }
}

extension StoreFailure {
    package static let noDraft = StoreFailure("the copying of the store was interrupted")
}
