package import JSON

/// A policy that an operator selected in place of the one that the file selects.
package struct PolicyOverrideReport: AdminReport {
    package var policy: String
    package var replaces: String
    /// RFC 3339, UTC.
    package var since: String
    package var until: String?
    package var by: String?

    package init(policy: String, replaces: String, since: String, until: String?, by: String?) {
        self.policy = policy
        self.replaces = replaces
        self.since = since
        self.until = until
        self.by = by
    }

    package func write(to writer: inout JSONWriter) {
        writer.beginObject()
        writer.member("policy", policy)
        writer.member("replaces", replaces)
        writer.member("since", since)
        writer.member("until", until)
        writer.member("by", by)
        writer.endObject()
    }
}
