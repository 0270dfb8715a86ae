package import JSON

/// The cluster's keys by their ids. The report never contains a key itself.
package struct KeysReport: AdminReport {
    package struct Key: AdminReport {
        /// Eight hexadecimal digits.
        package var id: String
        /// Whether packets are encrypted with this key.
        package var isPrimary: Bool

        package init(id: String, isPrimary: Bool) {
            self.id = id
            self.isPrimary = isPrimary
        }

        package func write(to writer: inout JSONWriter) {
            writer.beginObject()
            writer.member("id", id)
            writer.member("primary", flag: isPrimary)
            writer.endObject()
        }
    }

    /// A removed key that is still accepted for seat tokens made with it.
    package struct RetiredKey: AdminReport {
        package var id: String
        /// When the last of these tokens expires, in seconds since 1970.
        package var expires: UInt64

        package init(id: String, expires: UInt64) {
            self.id = id
            self.expires = expires
        }

        package func write(to writer: inout JSONWriter) {
            writer.beginObject()
            writer.member("id", id)
            let nanoseconds = Int64(clamping: expires) &* 1_000_000_000
            writer.member("expires", RFC3339.text(nanoseconds: nanoseconds))
            writer.endObject()
        }
    }

    package var keys: [Key]
    package var retired: [RetiredKey]

    package init(keys: [Key], retired: [RetiredKey] = []) {
        self.keys = keys
        self.retired = retired
    }

    package func write(to writer: inout JSONWriter) {
        writer.beginObject()
        writer.member("keys", reports: keys)
        writer.member("retired", reports: retired)
        writer.endObject()
    }
}
