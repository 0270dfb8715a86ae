import Admin
import JSON
import Text

/// Turns the lines of an audit log into the output of `hokmd audit list`. It checks no seals.
struct AuditListing {
    let filter: AuditFilter
    /// Whether entries are printed as they are stored.
    let isJSON: Bool
    private(set) var entriesCount = 0
    /// Lines that are no entries.
    private(set) var skippedCount = 0

    /// One line for each entry of a file that the filter includes.
    mutating func lines(of bytes: [UInt8]) -> [String] {
        // A crash can leave half a character, which must cost only its line.
        TextLines((try? TextDecoder.decode(bytes)) ?? bytes).compactMap { line in
            guard !line.isEmpty else { return nil }
            guard let entry = AuditFiles.json(ofLine: Array(line)),
                let sequence = entry["seq"]?.int, let time = entry["time"]?.string,
                let event = entry["event"]?.string
            else {
                skippedCount += 1
                return nil
            }
            entriesCount += 1
            guard filter.includes(entry) else { return nil }
            guard !isJSON else { return String(decoding: line, as: UTF8.self) }
            let words = [time, entry["node"]?.string ?? "-", "#\(sequence)", event]
            let details = Self.details(of: entry).map { "\($0.key)=\(Self.text(of: $0.value))" }
            return TerminalStyle.clean((words + details).joined(separator: " "))
        }
    }

    /// The members of an entry without those that every entry has.
    static func details(of entry: JSONValue) -> [JSONValue.Member] {
        (entry.members ?? []).filter { !common.contains($0.key) }
    }

    private static let common: Set<String> = ["seq", "time", "node", "event", "prev", "mac"]

    /// Quotes a value that could otherwise be read as further fields.
    private static func text(of value: JSONValue) -> String {
        guard let text = value.string, !text.isEmpty,
            !text.unicodeScalars.contains(where: {
                $0.properties.isWhitespace || $0 == "=" || $0 == "\""
            })
        else { return value.description }
        return text
    }
}
