internal import Gossip

/// One process's use of the store, from opening to closing. Every method blocks.
///
/// The file on disk has all writes of this session, or it can't be loaded. So a write that fails
/// removes the file. Other work that fails loses nothing, and is repeated later.
struct StoreSession {
    private struct OpenFile {
        let records: RecordFile
        var stamp: StoreFolder.Stamp
        var markedAt = ContinuousClock.now
    }

    private enum State {
        case closed
        case open(OpenFile)
        case failed(StoreProblem)
    }

    /// A checkpoint delays the next write, so it must take only a millisecond or two.
    private static let logPagesMax = 64
    /// A shorter log is reused, because to sync a file that grows takes longer.
    private static let keptLogPagesMax = 512

    private let directory: String
    private var keyring: Keyring
    private let markerAgeMax: Duration
    private var folder: StoreFolder?
    private var state = State.closed
    private(set) var sizeBytes = 0

    /// - Parameter markerAgeMax: a backup of a running node is recognised as one, also after a
    ///   crash, if the node has written this much later.
    init(directory: String, keyring: Keyring, markerAgeMax: Duration = .seconds(10)) {
        self.directory = directory
        self.keyring = keyring
        self.markerAgeMax = markerAgeMax
    }

    /// Returns nil while another process has the store.
    mutating func open() -> SealedStore.Contents? {
        var contents = SealedStore.Contents()
        do throws(StoreProblem) {
            guard let folder = try lockFolder() else { return nil }
            defer { folder.removeMoved() }
            do throws(StoreProblem) {
                if try folder.hasDatabase() { return try load(from: folder) }
            } catch {
                contents.discarded = error
                folder.putAside()
            }
            try create(in: folder)
        } catch { fail(error) }
        return contents
    }

    mutating func write(_ change: SealedStore.Change) throws(StoreProblem) {
        do throws(StoreProblem) {
            if case .failed = state, change.replacesAll {
                folder?.invalidate()
                guard let folder = try lockFolder() else { throw .removed }
                try create(in: folder)
            }
            let file = try openFile()
            try file.records.use(keyring.primary)
            try file.records.write(change, origin: file.records.origin)
            try verify(file)
        } catch {
            // An overwritten file seems damaged to SQLite.
            var problem = error
            if case .open(let file) = state, (try? verify(file)) == nil { problem = .removed }
            if case .closed = state {} else { fail(problem) }
            throw problem
        }
    }

    /// Does what is due after a write, but need not delay its completion.
    mutating func maintain() {
        guard case .open(var file) = state, let folder else { return }
        let isMarkerDue = file.markedAt.duration(to: .now) >= markerAgeMax
        let pages = file.records.database.logPages
        guard isMarkerDue || pages >= Self.logPagesMax else { return }
        do { try verify(file) } catch { return fail(error) }
        if isMarkerDue {
            try? renewMarker(of: file.records, in: folder)
            file.markedAt = .now
        }
        try? file.records.database.checkpoint(truncatesLog: pages > Self.keptLogPagesMax)
        do { (file.stamp, sizeBytes) = try folder.measure() } catch { return fail(error) }
        state = .open(file)
    }

    mutating func use(_ keyring: Keyring) {
        self.keyring = keyring
        try? openFile().records.use(keyring.primary)
        maintain()
    }

    mutating func close() {
        if case .open(let file) = state, let folder, (try? verify(file)) != nil {
            try? renewMarker(of: file.records, in: folder)
            file.records.database.checkpointOnClose()
        } else {
            folder?.invalidate()
        }
        // In this order, because the next process may open the file once the folder is unlocked.
        state = .closed
        folder = nil
    }

    private func openFile() throws(StoreProblem) -> OpenFile {
        switch state {
        case .open(let file): return file
        case .failed(let problem): throw problem
        case .closed: throw .ioError
        }
    }

    private mutating func lockFolder() throws(StoreProblem) -> StoreFolder? {
        folder = nil
        let folder = try StoreFolder(path: directory)
        if folder.lock() { self.folder = folder }
        return self.folder
    }

    private mutating func load(from folder: StoreFolder) throws(StoreProblem)
        -> SealedStore.Contents
    {
        let records = try RecordFile(path: folder.databasePath, keyring: keyring)
        let contents = try records.read()
        guard folder.has(records.origin.marker) || folder.isMoved else { throw .copy }
        guard records.origin.series == series else { throw .outdated }
        try? renewMarker(of: records, in: folder)
        try? records.use(keyring.primary)
        try adopt(records, in: folder)
        return contents
    }

    private mutating func create(in folder: StoreFolder) throws(StoreProblem) {
        let origin = RecordFile.Origin(marker: try folder.createMarker(), series: series)
        folder.removeMarkers(except: origin.marker)
        try folder.createDatabase { path throws(StoreProblem) in
            try RecordFile.format(path, key: keyring.primary, origin: origin)
        }
        let records = try RecordFile(path: folder.databasePath, keyring: keyring)
        _ = try records.read()
        try adopt(records, in: folder)
    }

    private mutating func adopt(_ records: RecordFile, in folder: StoreFolder) throws(StoreProblem)
    {
        let (stamp, bytes) = try folder.measure()
        (state, sizeBytes) = (.open(OpenFile(records: records, stamp: stamp)), bytes)
    }

    private var series: UInt64 { InstanceFile.series(in: directory) ?? 0 }

    /// Makes all earlier copies of the file invalid. After a crash at any step, the
    /// marker that the file names exists.
    private func renewMarker(of records: RecordFile, in folder: StoreFolder) throws(StoreProblem) {
        var origin = records.origin
        origin.marker = try folder.createMarker()
        try records.write(.init(), origin: origin)
        folder.removeMarkers(except: origin.marker)
    }

    private mutating func verify(_ file: OpenFile) throws(StoreProblem) {
        guard let now = try folder?.measure(), now.stamp == file.stamp else { throw .removed }
        sizeBytes = now.bytes
    }

    private mutating func fail(_ problem: StoreProblem) {
        (state, sizeBytes) = (.failed(problem), 0)
        folder?.invalidate()
    }
}
