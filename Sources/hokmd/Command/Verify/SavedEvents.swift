import JSON

/// Reads the events that a client saved, from any of the supported formats.
enum SavedEvents {
    struct Fault: Error, Equatable, CustomStringConvertible {
        /// The first line is 1.
        var line: Int
        var reason: String

        var description: String { "line \(line): \(reason)" }
    }

    /// A page of results has the sites' own values at its fifth level.
    private static let depthMax = 32

    /// - Returns: the events in order, with the server's other messages between them.
    static func read(_ bytes: [UInt8]) throws(Fault) -> [JSONValue] {
        if let whole = try? JSONValue.parse(bytes, depthMax: depthMax) {
            return (whole.array ?? [whole]).flatMap(events(in:))
        }
        var found: [JSONValue] = []
        for (index, line) in bytes.split(separator: 0x0A, omittingEmptySubsequences: false)
            .enumerated()
        where !line.allSatisfy({ [0x20, 0x09, 0x0D].contains($0) }) {
            do throws(JSONError) {
                found += events(in: try JSONValue.parse(Array(line), depthMax: depthMax))
            } catch { throw Fault(line: index + 1, reason: error.description) }
        }
        return found
    }

    private static func events(in value: JSONValue) -> [JSONValue] {
        if value["type"]?.string == "events" { return value["events"]?.array ?? [] }
        // A replay stays before its events, since it has the number of their match.
        if value["type"]?.string == "replay" { return [value] + (value["events"]?.array ?? []) }
        return [value]
    }
}
