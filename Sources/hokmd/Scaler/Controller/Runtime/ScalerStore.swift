internal import Glibc
internal import JSON
internal import Platform
internal import Policy

/// Reads and writes the scaler's files in the state directory. Every call blocks on the disk, so
/// none may be made on an event loop.
struct ScalerStore: Sendable {
    let folder: String

    private static let decisionsFile = "decisions.jsonl"

    var history: HistoryStore { HistoryStore(directory: "\(folder)/history") }

    /// Creates the folder if it does not exist.
    init(_ folder: String) throws(SystemError) {
        self.folder = folder
        try Folder.make(folder)
    }

    init(existing folder: String) { self.folder = folder }

    /// The last saved state; nil if there is none or it can't be read.
    func state() -> ScalerState? {
        let path = "\(folder)/\(ScalerService.stateFile)"
        let bytes = try? File.read(path, bytesMax: ScalerLimits.stateBytesMax + 1)
        return bytes.flatMap { ScalerState(decoding: $0) }
    }

    /// Renames a state that has the format of a newer release, so that `save` does not replace it.
    ///
    /// - Returns: the file's new path; nil if there is no such state.
    func putNewerStateAside() throws(SystemError) -> String? {
        let path = "\(folder)/\(ScalerService.stateFile)"
        guard let bytes = try? File.read(path, bytesMax: ScalerLimits.stateBytesMax),
            let format = (try? JSONValue.parse(bytes))?["format"]?.int, format > ScalerState.format
        else { return nil }
        return try FormerFile.putAside(path, as: "format-\(format)")
    }

    func save(_ state: [UInt8]) throws(SystemError) {
        try replace(ScalerService.stateFile, with: state)
    }

    func replace(_ name: String, with bytes: [UInt8]) throws(SystemError) {
        try AtomicFile.write(bytes, to: "\(folder)/\(name)", draft: "\(folder)/\(name).new")
    }

    /// The size in bytes at which a new file of decisions is started. The previous file is kept. A
    /// decision takes about 2 to 10 KiB.
    private static let decisionsBytesMax = 16 << 20

    /// Appends a decision to the file as a line of JSON, from which it can be computed again.
    func append(_ decision: Decision) throws(SystemError) {
        let path = "\(folder)/\(Self.decisionsFile)"
        var status = stat()
        if stat(path, &status) == 0, status.st_size > Self.decisionsBytesMax {
            guard rename(path, "\(path).1") == 0 else { throw .last }
        }
        try append(Array("\(decision.json)\n".utf8), to: Self.decisionsFile)
    }

    func append(_ bytes: [UInt8], to name: String) throws(SystemError) {
        let file = try File("\(folder)/\(name)", .writeOnly, [.create, .append])
        defer { file.close() }
        try file.write(bytes)
    }
}
