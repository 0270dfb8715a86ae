public import Core

/// The record that a node keeps in its state directory: its identity as a voter, its newest view,
/// and its promises about the next one.
///
/// The shell MUST have the record on disk before it reports the record as persisted: write a new
/// file, fsync, rename, fsync the directory. A lost or damaged file is never repaired. Instead the
/// node draws a new `disk`, and so is no voter until a view lists it again.
public struct Promises: Equatable, Sendable {
    /// Identifies this state directory; see `VoterID`.
    public let disk: UInt64
    public let view: View?
    public let voter: Voter

    public init(disk: UInt64, view: View? = nil, voter: Voter? = nil) {
        self.disk = disk
        self.view = view
        self.voter = voter ?? Voter(number: (view?.number ?? 0) + 1)
    }

    private static let magic: UInt32 = 0x564B_4F48
    private static let format: UInt8 = 1
    private static let checksumBytes = 16

    /// The file's bytes: magic number, format version, fields, and the BLAKE2b hash of all of
    /// these.
    public func encode() -> [UInt8] {
        var writer = WireWriter(reserving: 512)
        writer.fixed(Promises.magic)
        writer.byte(Promises.format)
        writer.fixed(disk)
        writer.byte(view == nil ? 0 : 1)
        view?.encode(into: &writer)
        voter.promised.encode(into: &writer)
        writer.byte(voter.accepted == nil ? 0 : 1)
        voter.accepted?.encode(into: &writer)
        writer.raw(ShortHash.bytes(of: writer.bytes))
        return writer.bytes
    }

    public init(decoding bytes: [UInt8]) throws(WireError) {
        guard bytes.count > Promises.checksumBytes else { throw .truncated }
        let body = Array(bytes.dropLast(Promises.checksumBytes))
        guard Promises.isIntact(bytes) else { throw .badValue }
        var reader = WireReader(body.span.bytes)
        guard try reader.fixed(UInt32.self) == Promises.magic,
            try reader.byte() == Promises.format
        else { throw .badValue }
        let disk: UInt64 = try reader.fixed()
        guard disk != 0 else { throw .badValue }
        let view = try reader.byte() == 0 ? nil : try View(from: &reader)
        let promised = try Ballot(from: &reader)
        let accepted = try reader.byte() == 0 ? nil : try Accepted(from: &reader)
        let number = (view?.number ?? 0) + 1
        guard accepted.map({ $0.view.number == number }) ?? true else { throw .badValue }
        try reader.finish()
        self.init(
            disk: disk, view: view,
            voter: Voter(number: number, promised: promised, accepted: accepted))
    }

    /// Distinguishes a file of a newer release from a damaged one, so every format MUST end with
    /// this checksum.
    static func isIntact(_ bytes: [UInt8]) -> Bool {
        ShortHash.bytes(of: Array(bytes.dropLast(checksumBytes)))
            == Array(bytes.suffix(checksumBytes))
    }
}
