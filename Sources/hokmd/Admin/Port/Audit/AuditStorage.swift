/// What another program or a person did to the log's current file.
enum AuditFileChange: String, Equatable, Sendable {
    /// The file was renamed, as logrotate(8) does with `create`.
    case moved
    case deleted
    /// The file was truncated, as logrotate(8) does with `copytruncate`.
    case emptied
}

/// Stores the lines of an audit log. Every function may block.
protocol AuditStorage {
    /// What happened to the file since it was opened or last written; nil if nothing did.
    func change() -> AuditFileChange?
    /// Continues in the file that is now at the log's path, or creates one.
    ///
    /// - Returns: the number of bytes after the file's last line feed, which are an unfinished
    ///   line.
    mutating func reopen() throws(AuditFault) -> Int
    /// The size of the current file.
    var bytesCount: Int { get }
    /// Appends all bytes. If that fails, the error contains how many of them are in the file.
    mutating func append(_ bytes: [UInt8]) throws(AuditFault)
    /// Returns once all written bytes are on disk, where they survive a power failure.
    mutating func sync() throws(AuditFault)
    /// Stores the head beside the log, so that missing entries at the log's end are detected.
    mutating func keep(_ head: AuditHead)
    /// Continues in a new file. The present one gets this number as its suffix.
    mutating func rotate(last sequence: UInt64) throws(AuditFault)
    /// The numbers of the oldest files that exceed `count`, ascending.
    func surplus(keeping count: Int) -> [UInt64]
    /// Deletes these files.
    mutating func remove(_ files: [UInt64])
}

/// Why an audit log could not be written.
package struct AuditFault: Error, Equatable, Sendable, CustomStringConvertible {
    package var reason: String
    /// How many bytes of the failed write are in the file nevertheless.
    package var torn: Int

    package init(_ reason: String, torn: Int = 0) {
        self.reason = reason
        self.torn = torn
    }

    package var description: String { reason }
}
