package import JSON

/// The current view: the servers that may own rooms, and the voters.
package struct ViewSummary: AdminReport {
    package var number: UInt64
    package var serving: [String]
    package var draining: [String]
    package var voters: [String]

    package init(number: UInt64, serving: [String], draining: [String] = [], voters: [String]) {
        self.number = number
        self.serving = serving
        self.draining = draining
        self.voters = voters
    }

    package func write(to writer: inout JSONWriter) {
        writer.beginObject()
        writer.member("number", number)
        writer.member("serving", list: serving)
        writer.member("draining", list: draining)
        writer.member("voters", list: voters)
        writer.endObject()
    }
}
