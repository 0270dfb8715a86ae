package import JSON

/// The scaling policy in force.
package struct PolicySummary: AdminReport {
    /// The name of the policy that is selected in the file, such as `predictive`.
    package var name: String
    package var file: String
    /// RFC 3339, UTC.
    package var loadedAt: String
    /// Why a newer version of the file was refused; nil if none was.
    package var refusal: String?

    package init(name: String, file: String, loadedAt: String, refusal: String? = nil) {
        self.name = name
        self.file = file
        self.loadedAt = loadedAt
        self.refusal = refusal
    }

    package func write(to writer: inout JSONWriter) {
        writer.beginObject()
        writer.member("name", name)
        writer.member("file", file)
        writer.member("loaded_at", loadedAt)
        writer.member("refusal", refusal)
        writer.endObject()
    }
}
