public import Core

/// The reason why a table could not be restored from a snapshot.
public enum SnapshotError: Error, Equatable {
    /// A format that this version of the program cannot read.
    case unknownFormat(UInt8)
    /// The checksum does not match.
    case damaged
    /// More than `Table.snapshotBytesMax` bytes.
    case oversized
    case wire(WireError)
    /// Every field is well formed, but the actions break the rules.
    case impossible
}
