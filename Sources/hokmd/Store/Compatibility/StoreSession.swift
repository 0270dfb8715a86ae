internal import Gossip
internal import Platform

/// One process's use of the store, from opening to closing. Every method blocks.
///
/// A write that fails undoes only itself (docs/decisions/files.md). A file that can't be continued
/// stays in place until a complete new one is on the disk, and is then put aside.
struct StoreSession {
    private struct OpenFile {
        let records: RecordFile
        let mark: CommitMark
        var stamp: StoreFolder.Stamp
        var markedAt = ContinuousClock.now
    }

    private enum State {
        case closed
        case open(OpenFile)
        /// The next write that replaces all records creates a new file.
        case unusable(StoreProblem)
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
    private var hasWriteFailed = false
    private(set) var sizeBytes = 0

    /// - Parameter markerAgeMax: a backup of a running node is recognised as one, also after a
    ///   crash, if the node has written this much later.
    init(directory: String, keyring: Keyring, markerAgeMax: Duration = .seconds(10)) {
        self.directory = directory
        self.keyring = keyring
        self.markerAgeMax = markerAgeMax
    }

    /// Throws while the file can't be read for a reason that can pass. The caller may try again.
    mutating func open() throws(StoreProblem) -> SealedStore.Contents {
        let folder = try lockFolder()
        let (contents, records) = try read(folder)
        if let records {
            try? renewMarker(of: records, in: folder)
            try? records.use(keyring.primary)
            try adopt(records, in: folder)
        } else if let loss = contents.loss {
            state = .unusable(loss)
        } else {
            do { try create(with: .init(), in: folder) } catch { state = .unusable(error) }
        }
        return contents
    }

    /// The number of rooms that `open` would load; 0 while another node has the store.
    func countRooms() throws(StoreProblem) -> Int {
        guard let folder = try? StoreFolder(path: directory), folder.lock() else { return 0 }
        return try read(folder).contents.records.count
    }

    mutating func write(_ change: SealedStore.Change) throws(StoreProblem) {
        switch state {
        case .closed: throw .ioError
        case .unusable(let problem):
            guard change.replacesAll else { throw problem }
            // The folder may be another one by now.
            try create(with: change, in: lockFolder())
        case .open(let file):
            hasWriteFailed = true
            do throws(StoreProblem) {
                try file.records.use(keyring.primary)
                try file.records.write(change, origin: file.records.origin)
            } catch {
                // An overwritten file seems damaged to SQLite.
                try verify(file)
                if error.isPermanent { state = .unusable(error) }
                throw error
            }
            try verify(file)
            file.mark.record(file.records.commits)
        }
        hasWriteFailed = false
    }

    /// Has the present file put aside by the next write, which must replace all records.
    mutating func retireFile() { if case .open = state { state = .unusable(.foreign) } }

    /// Does what is due after a write, but need not delay its completion.
    mutating func maintain() {
        guard case .open(var file) = state, let folder else { return }
        let isMarkerDue = !hasWriteFailed && file.markedAt.duration(to: .now) >= markerAgeMax
        let pages = file.records.database.logPages
        // After a checkpoint, the next write can reuse the space of the log.
        guard isMarkerDue || hasWriteFailed || pages >= Self.logPagesMax,
            (try? verify(file)) != nil
        else { return }
        if isMarkerDue {
            try? renewMarker(of: file.records, in: folder)
            file.markedAt = .now
        } else {
            try? file.records.database.checkpoint(truncatesLog: pages > Self.keptLogPagesMax)
        }
        if let measured = try? folder.measure() { (file.stamp, sizeBytes) = measured }
        state = .open(file)
    }

    mutating func use(_ keyring: Keyring) {
        self.keyring = keyring
        if case .open(let file) = state { try? file.records.use(keyring.primary) }
        maintain()
    }

    mutating func close() {
        if case .open(let file) = state, let folder, (try? verify(file)) != nil {
            // The log is empty then, and release 0.3.0 would not continue the count.
            if (try? renewMarker(of: file.records, in: folder)) != nil { file.mark.record(0) }
            file.records.database.checkpointOnClose()
        }
        // In this order, because the next process may open the file once the folder is unlocked.
        state = .closed
        folder = nil
    }

    /// Keeps the file under another name. The next write that replaces all records begins a new one.
    ///
    /// - Returns: false if there is no file.
    mutating func putAside() throws(StoreProblem) -> Bool {
        close()
        (state, sizeBytes) = (.unusable(.removed), 0)
        defer { self.folder = nil }
        let folder = try lockFolder()
        guard (try? folder.database.exists()) != false else { return false }
        try folder.database.putAside()
        folder.removeMarkers(except: nil)
        return true
    }

    private mutating func lockFolder() throws(StoreProblem) -> StoreFolder {
        self.folder = nil
        let folder = try StoreFolder(path: directory)
        guard folder.lock() else { throw .locked }
        self.folder = folder
        return folder
    }

    /// Returns what may be loaded, and the file if it may be continued.
    private func read(_ folder: StoreFolder) throws(StoreProblem)
        -> (contents: SealedStore.Contents, file: RecordFile?)
    {
        do throws(StoreProblem) {
            let committed = CommitMark(of: folder.database).stored
            guard try folder.database.exists() else {
                return (.init(loss: committed > 0 ? .commitsMissing : nil), nil)
            }
            let database = try Database(path: folder.database.path)
            let scan = try RecordScan(database, keyring: keyring)
            var contents = scan.contents
            if contents.loss == .otherKey, scan.roomRows > 0 { throw .otherKey }
            if let origin = scan.origin {
                guard try folder.has(origin.marker) || folder.isMoved else { throw .copy }
                guard try origin.series == series() else { throw .outdated }
                if scan.commits < committed { contents.loss = .commitsMissing }
            }
            return (contents, contents.loss == nil ? try RecordFile(database, after: scan) : nil)
        } catch {
            guard error.isPermanent else { throw error }
            return (.init(loss: error), nil)
        }
    }

    private mutating func create(with change: SealedStore.Change, in folder: StoreFolder)
        throws(StoreProblem)
    {
        let series = try series()
        let origin = RecordFile.Origin(marker: try folder.createMarker(), series: series)
        do throws(StoreProblem) {
            try folder.database.prepare { database throws(StoreProblem) in
                try RecordFile.format(database, with: change, key: keyring.primary, origin: origin)
            }
        } catch {
            folder.remove(origin.marker)
            throw error
        }
        try folder.database.install()
        folder.removeMarkers(except: origin.marker)
        guard let records = try read(folder).file else { throw .damaged }
        try adopt(records, in: folder)
    }

    private mutating func adopt(_ records: RecordFile, in folder: StoreFolder) throws(StoreProblem)
    {
        let (stamp, bytes) = try folder.measure()
        let file = OpenFile(records: records, mark: CommitMark(of: folder.database), stamp: stamp)
        (state, sizeBytes) = (.open(file), bytes)
    }

    private func series() throws(StoreProblem) -> UInt64 {
        do { return try InstanceFile.series(in: directory) ?? 0 } catch {
            throw StoreProblem(error)
        }
    }

    /// Makes all earlier copies of the file invalid. After a crash at any step, the marker that the
    /// file names exists, even if the log is then damaged.
    private func renewMarker(of records: RecordFile, in folder: StoreFolder) throws(StoreProblem) {
        var origin = records.origin
        origin.marker = try folder.createMarker()
        try records.write(.init(), origin: origin)
        try records.database.checkpoint(truncatesLog: true)
        folder.removeMarkers(except: origin.marker)
    }

    /// Gives the connection up if its files are no longer those in the folder.
    private mutating func verify(_ file: OpenFile) throws(StoreProblem) {
        do throws(StoreProblem) {
            guard let now = try folder?.measure(), now.stamp == file.stamp else { throw .removed }
            sizeBytes = now.bytes
        } catch {
            if error == .removed { (state, sizeBytes) = (.unusable(error), 0) }
            throw error
        }
    }
}
