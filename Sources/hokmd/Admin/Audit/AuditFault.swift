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
