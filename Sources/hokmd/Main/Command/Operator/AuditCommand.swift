import Admin
import ArgumentParser
import Glibc
import Platform
import Text

/// `hokmd audit`: lists and checks audit logs.
struct AuditCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "audit", abstract: "Lists and checks audit logs.",
        subcommands: [AuditListCommand.self, Verify.self], defaultSubcommand: AuditListCommand.self)

    struct Verify: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "verify",
            abstract: "Detects changed or missing entries in an audit log.",
            discussion: """
                With one FILE, the older files beside it are read as well (FILE.1, FILE-20261224), and \
                the log must reach the entry in FILE.head. With several, only those are read, in any \
                order, and the log may begin with any entry. `--head` names the last entry from another \
                source, such as the node's log.
                """)

        @Argument(help: "The log's files. Pass a compressed one as <(zcat FILE.gz)")
        var files: [String]

        @Option(help: "The log's key. (default: FILE.key beside one of the files)")
        var keyFile: String?

        @Option(help: "SEQUENCE:MAC of the last entry that is known to have been written.")
        var head: String?

        func validate() throws {
            guard !files.isEmpty else { throw ValidationError("name a file") }
            if let head, AuditHead(text: head) == nil {
                throw ValidationError("--head must be SEQUENCE:MAC")
            }
        }

        func run() throws {
            // A shell pattern such as `audit.log*` also matches the head and key files.
            let named = files.filter { !AuditFiles.isCompanion($0) }
            guard let last = named.last else { throw ValidationError("name a log, not its key") }
            let log = AuditFiles(named.first { access("\($0).key", F_OK) == 0 } ?? last)
            let key = try failing(as: .failed) { try AuditKey(file: keyFile ?? "\(log.path).key") }
            // Reads the head before the files, because a running node continues to write.
            let end = head.flatMap { AuditHead(text: $0) } ?? log.head
            var verifier = AuditVerifier(key: key)
            let isWhole = files.count == 1
            for part in try AuditPart.sorted(isWhole ? log.rotated + named : named) {
                verifier.read(part.bytes, file: part.file)
            }
            verifier.finish(head: end, isWhole: isWhole)
            for finding in verifier.findings { print(finding.description) }
            let faults = verifier.findings.count(where: \.isFault)
            guard faults == 0 else {
                for file in isWhole ? log.compressed : [] {
                    print(
                        "\(file) is compressed and was not read: list all files, this one as <(zcat …)"
                    )
                }
                throw Failure(.failed, "\(Quantities.counted(faults, "fault")) in the audit log")
            }
            guard let first = verifier.first, let newest = verifier.last else {
                print("no entries")
                return
            }
            print("entries \(first) to \(newest): whole and as written")
        }
    }
}

/// The content of one file of an audit log.
struct AuditPart {
    let file: String
    let bytes: [UInt8]

    init(file: String) throws(Failure) {
        let bytes = try failing(as: .failed, about: file) {
            try File.read(file, bytesMax: AuditFiles.bytesMax + 1)
        }
        guard bytes.count <= AuditFiles.bytesMax else {
            throw Failure(
                .failed,
                "\(file) has more than \(AuditFiles.bytesMax >> 20) MiB, so it is not an audit log"
            )
        }
        guard !AuditFiles.isCompressed(bytes) else {
            throw Failure(.failed, "\(file) is compressed: name it as <(zcat \(file))")
        }
        self.file = file
        self.bytes = bytes
    }

    /// Reads the files, and returns them in the order of their entries. A file without entries keeps
    /// its position after the one before it.
    static func sorted(_ files: [String]) throws(Failure) -> [AuditPart] {
        var parts: [(part: AuditPart, first: UInt64)] = []
        for file in files {
            let part = try AuditPart(file: file)
            parts.append((part, AuditFiles.firstSequence(in: part.bytes) ?? parts.last?.first ?? 0))
        }
        return parts.sorted { $0.first < $1.first }.map(\.part)
    }
}
