package import JSON

/// The least important level that is logged.
package struct LogLevelReport: AdminReport {
    package var level: String

    package init(level: String) {
        self.level = level
    }

    package func write(to writer: inout JSONWriter) {
        writer.beginObject()
        writer.member("level", level)
        writer.endObject()
    }
}
