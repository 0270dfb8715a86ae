internal import Glibc
internal import JSON
package import Policy

/// Reads and writes the scaler's files in the state directory. Every call blocks on the disk, so
/// none may be made on an event loop.
struct ScalerStore: Sendable {
    let folder: String

    private static let (stateFile, decisionsFile) = ("scaler.json", "decisions.jsonl")

    var history: HistoryStore { HistoryStore(directory: "\(folder)/history") }

    /// Creates the folder if it does not exist.
    init(_ folder: String) throws(SystemFailure) {
        self.folder = folder
        try ServerLog.makeFolder(folder)
    }

    init(existing folder: String) { self.folder = folder }

    /// The last saved state; nil if there is none or it can't be read.
    func state() -> ScalerState? {
        ProcFile.read("\(folder)/\(Self.stateFile)", bytesMax: ScalerLimits.stateBytesMax + 1)
            .flatMap { ScalerState(decoding: $0) }
    }

    /// Renames a state that has the format of a newer release, so that `save` does not replace it.
    ///
    /// - Returns: the file's new path; nil if there is no such state.
    func putNewerStateAside() throws(SystemFailure) -> String? {
        let path = "\(folder)/\(Self.stateFile)"
        guard let bytes = ProcFile.read(path, bytesMax: ScalerLimits.stateBytesMax),
            let format = (try? JSONValue.parse(bytes))?["format"]?.int, format > ScalerState.format
        else { return nil }
        let aside = "\(path).format-\(format)"
        guard rename(path, aside) == 0 else { throw .last }
        return aside
    }

    func save(_ state: [UInt8]) throws(SystemFailure) { try replace(Self.stateFile, with: state) }

    /// Replaces a file atomically: writes a new file, syncs it and renames it. After a
    /// power failure, either the old or the new content is there.
    func replace(_ name: String, with bytes: [UInt8]) throws(SystemFailure) {
        let aside = "\(folder)/\(name).new"
        let descriptor = open(aside, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw .last }
        do throws(SystemFailure) {
            defer { close(descriptor) }
            try Self.write(bytes, to: descriptor)
            guard fsync(descriptor) == 0 else { throw .last }
        } catch {
            unlink(aside)
            throw error
        }
        guard rename(aside, "\(folder)/\(name)") == 0 else { throw .last }
        let parent = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard parent >= 0 else { throw .last }
        defer { close(parent) }
        guard fsync(parent) == 0 else { throw .last }
    }

    /// The size in bytes at which a new file of decisions is started. The previous file is kept. A
    /// decision takes about 2 to 10 KiB.
    private static let decisionsBytesMax = 16 << 20

    /// Appends a decision to the file as a line of JSON, from which it can be computed again.
    func append(_ decision: Decision) throws(SystemFailure) {
        let path = "\(folder)/\(Self.decisionsFile)"
        var status = stat()
        if stat(path, &status) == 0, status.st_size > Self.decisionsBytesMax {
            guard rename(path, "\(path).1") == 0 else { throw .last }
        }
        try append(Array("\(decision.json)\n".utf8), to: Self.decisionsFile)
    }

    func append(_ bytes: [UInt8], to name: String) throws(SystemFailure) {
        let descriptor = open("\(folder)/\(name)", O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw .last }
        defer { close(descriptor) }
        try Self.write(bytes, to: descriptor)
    }

    private static func write(_ bytes: [UInt8], to descriptor: CInt) throws(SystemFailure) {
        var rest = bytes[...]
        while !rest.isEmpty {
            let written = rest.withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
            if written < 0, errno == EINTR { continue }
            guard written > 0 else { throw .last }
            rest = rest.dropFirst(written)
        }
    }
}

extension Moment {
    /// The wall-clock time, which schedules and seasonal forecasts use.
    package static var now: Moment {
        var time = timespec()
        clock_gettime(CLOCK_REALTIME, &time)
        return Moment(
            milliseconds: Int64(time.tv_sec) * 1_000 + Int64(time.tv_nsec) / 1_000_000)
    }
}
