/// An event for the audit log: a name and a few fields.
package struct AuditEvent: Equatable, Sendable {
    /// Lower-case words: `action`, `member failed`, `view`.
    package var name: String
    /// In the order in which they are written. The keys that every entry has are reserved.
    package var fields: [(key: String, value: String)]

    package init(_ name: String, _ fields: [(key: String, value: String)] = []) {
        self.name = name
        self.fields = fields
    }

    package static func == (one: AuditEvent, other: AuditEvent) -> Bool {
        one.name == other.name && one.fields.elementsEqual(other.fields) { $0 == $1 }
    }
}
