import Admin
import ArgumentParser
import Text

/// `hokmd audit list`: prints the entries of an audit log that match a filter.
struct AuditListCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists and filters the entries of an audit log.",
        discussion: """
            With one FILE, the older files beside it are read as well. The command needs no key and \
            does not detect changes: `hokmd audit verify` does that.
            """)

    @Argument(help: "The log's files. (default: HOKMD_AUDIT_LOG, or audit-log in HOKMD_CONFIG)")
    var files: [String] = []

    @OptionGroup var filter: AuditFilter

    @Option(help: "Only this many of the newest matching entries.")
    var last: Int?

    @Flag(help: "Print the entries as they are stored, one line of JSON each.")
    var json = false

    func validate() throws {
        guard (last ?? 1) > 0 else { throw ValidationError("--last must be 1 or more") }
    }

    func run() throws {
        let named = try namedFiles()
        var listing = AuditListing(filter: filter, isJSON: json)
        var newest: [String] = []
        try forEachPart(of: named) { part in
            let lines = listing.lines(of: part.bytes)
            if let last {
                newest = (newest + lines).suffix(last)
            } else {
                for line in lines { print(line) }
            }
        }
        for line in newest { print(line) }
        guard listing.skippedCount > 0 else { return }
        guard listing.entriesCount > 0 else {
            throw Failure(.failed, "\(named[0]) is not an audit log")
        }
        let skipped = Quantities.counted(listing.skippedCount, "damaged line")
        Failure.printError("\(skipped) skipped; `hokmd audit verify` shows where")
    }

    private func namedFiles() throws -> [String] {
        let configured = files.isEmpty ? OperatorOptions.configured()?.auditLog?.text : nil
        // A shell pattern such as `audit.log*` also matches the head and key files.
        let named = configured.map { [$0] } ?? files.filter { !AuditFiles.isCompanion($0) }
        guard !named.isEmpty else { throw ValidationError("name the file of an audit log") }
        return named
    }

    private func forEachPart(of named: [String], _ body: (AuditPart) -> Void) throws(Failure) {
        guard named.count == 1 else { return try AuditPart.sorted(named).forEach(body) }
        let log = AuditFiles(named[0])
        // One file at a time, because a whole log may have a gibibyte.
        for file in log.rotated + named { body(try AuditPart(file: file)) }
        for file in log.compressed {
            Failure.printError("\(file) is compressed and was not read: name it as <(zcat \(file))")
        }
    }
}
