package import JSON

/// The result of an action.
package struct ActionReport: AdminReport {
    package var done: String

    package init(done: String) {
        self.done = done
    }

    package func write(to writer: inout JSONWriter) {
        writer.beginObject()
        writer.member("done", done)
        writer.endObject()
    }
}
