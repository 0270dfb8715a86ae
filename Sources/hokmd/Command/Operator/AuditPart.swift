import Admin

/// The content of one file of an audit log.
struct AuditPart {
    let file: String
    let bytes: [UInt8]

    init(file: String) throws(Failure) {
        guard let bytes = AuditFiles.read(file) else {
            throw Failure(.failed, "\(file): \(SystemError.last)")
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
