internal import ClusterModel
internal import Glibc
internal import Keys
internal import Platform
internal import StoreMessages
internal import SystemPackage

/// Opens, creates, repairs and replaces `store.db` (docs/decisions/store.md#files). Every method blocks.
///
/// | the former file | is kept as |
/// |---|---|
/// | of another cluster | a `ForeignFile`, unless it is empty |
/// | with orders or results that its resync has lost | a `ForeignFile` |
/// | damaged, from before a recovery, or ahead of its resync | `store.db.old`, `.old.2`, …, until an erasure |
/// | behind its resync | `store.db.replaced`, until the next resync or erasure; nothing if it lacks an erasure |
/// | without any batch | nothing |
final class ReplicaFolder {
    private struct Repair {
        let problem: StoreProblem
        /// Why the latest attempt has failed, and the time for the next one.
        var failure: (problem: StoreProblem, until: ContinuousClock.Instant)?
    }

    let files: DatabaseFiles
    var keyring: Keyring {
        didSet { if keyring.primary != oldValue.primary { draft = nil } }
    }
    var draft: StoreDraft?
    private(set) var connection: StoreConnection?
    private(set) var loss: String?
    private let writeAheadBytesMax: Int
    /// SQLite's own lock covers neither the draft nor the time in which the file is replaced.
    private var lock: File?
    private var repair: Repair?
    /// The key of the file, which may leave the keyring before a full disk allows new seals.
    private var fileKey: Key?
    private var isVerified = false

    static let replacedLabel = "replaced"
    static let companions = ["-wal", CommitCounter.ending]

    init(_ folder: String, keyring: Keyring, writeAheadBytesMax: Int) {
        files = DatabaseFiles(path: "\(folder)/\(ReplicaFile.name)")
        self.keyring = keyring
        self.writeAheadBytesMax = writeAheadBytesMax
    }

    deinit { release() }

    private var lockPath: String { files.path + "-lock" }
    private var keys: [Key] { keyring.keys + (fileKey.map { [$0] } ?? []) }

    /// Runs `body` on the open file. If it finds damage, the next call repairs the file first. The
    /// call is not repeated, since its caller has to see the new position before any rows.
    func attempt<Value>(_ body: (StoreConnection) throws(StoreProblem) -> Value)
        throws(StoreProblem) -> Value
    {
        let open = try connect()
        defer { fileKey = open.tables.sealing?.key ?? fileKey }
        do throws(StoreProblem) {
            if open.tables.sealing == nil,
                let key = keys.first(where: { $0.id == open.tables.summary.keyID })
            {
                try open.tables.use(key)
            }
            return try body(open)
        } catch {
            if error.isPermanent || !open.isInPlace {
                repair = Repair(problem: error.isPermanent ? error : .removed)
            } else if error != .full, error != .otherKey {
                connection = nil
            }
            throw error
        }
    }

    /// Deletes the file that the previous resync has replaced, so at most two take space.
    func beginDraft() throws(StoreProblem) {
        draft = nil
        _ = try connect()
        removeReplaced()
        draft = try StoreDraft(of: files, key: keyring.primary)
    }

    /// - Parameter former: the position of the open file.
    func installDraft(at position: StorePosition, over former: StorePosition?, entryBytesMax: Int)
        throws(StoreProblem)
    {
        var position = position
        var former = former
        let lacksErasure = try erasureRecord() != draft?.tables.erasureRecord()
        if try isForeign(to: position.lineage) {
            // A founder keeps its entries, so that no used ID is free for a moment.
            if position.number == 0, position.stamp == 0, let tables = connection?.tables {
                let next = draft.take()
                try next?.copyEntries(of: tables.database, header: tables.summary.header)
                draft = next
                position.stamp = .random(in: 1 ... .max)
            }
            try retireForeignFile()
            former = nil
        } else if try draftLacksCommits(entryBytesMax: entryBytesMax) {
            try retire(as: ForeignFile.label)
            former = nil
            loss =
                "\(ReplicaFile.name) had orders or results that the store has lost; the node adds them"
        }
        try draft.take()?.finish(DiskState(position: position))
        disconnect()
        fileKey = keyring.primary
        do throws(SystemError) {
            // The former file must not leave before the name of the new one is durable.
            try Folder.sync(Folder.containing(files.path))
            let old = former ?? position
            if old.lineage == position.lineage,
                (old.view, old.number) <= (position.view, position.number)
            {
                try FormerFile.putAside(
                    files.path, as: Self.replacedLabel, companions: Self.companions)
                if former == nil || lacksErasure { removeReplaced() }
                try Folder.sync(Folder.containing(files.path))
            }
        } catch { throw StoreProblem(error) }
        _ = try connect()
    }

    private func draftLacksCommits(entryBytesMax: Int) throws(StoreProblem) -> Bool {
        guard let resync = draft?.tables else { return false }
        // A problem of the draft must not cause a repair of the former file.
        let check = try attempt { open throws(StoreProblem) in try ResyncCheck(former: open.tables)
        }
        return try check.findsLoss(in: resync, entryBytesMax: entryBytesMax)
    }

    private func erasureRecord() throws(StoreProblem) -> Revocation? {
        try attempt { open throws(StoreProblem) in try open.tables.erasureRecord() }
    }

    /// Deletes the file if it has left the store of this view before that erasure.
    func discard(ifBefore erasure: Revocation, lineage: UInt64, view: UInt64) throws(StoreProblem) {
        guard draft == nil, let position = connection?.tables.summary.state.position,
            position.lineage == lineage, position.view < view,
            try erasureRecord().map({ $0.storedAt < erasure.storedAt }) ?? true
        else { return }
        try retire(as: Self.replacedLabel)
    }

    func isForeign(to lineage: UInt64) throws(StoreProblem) -> Bool {
        guard let position = try connect().tables.summary.state.position else { return false }
        return !Lineage.areRelated(position.lineage, lineage)
    }

    /// Turns the file of another cluster into a `ForeignFile`.
    func retireForeignFile() throws(StoreProblem) {
        let summary = try connect().tables.summary
        let isEmpty = summary.usage.rooms + summary.entryRows == 0
        try retire(as: isEmpty ? Self.replacedLabel : ForeignFile.label)
        guard summary.usage.rooms > 0, !summary.state.isDamaged else { return }
        loss = "\(ReplicaFile.name) belongs to another cluster; its results stay, but not its rooms"
    }

    /// Renames the file, which leaves the disk empty.
    private func retire(as label: String) throws(StoreProblem) {
        disconnect()
        removeReplaced()
        do throws(SystemError) {
            try FormerFile.putAside(files.path, as: label, companions: Self.companions)
            try Folder.sync(Folder.containing(files.path))
        } catch { throw StoreProblem(error) }
        removeReplaced()
    }

    func discardRooms(because reason: String) throws(StoreProblem) {
        do throws(StoreProblem) {
            guard try connect().tables.summary.usage.rooms > 0 else { return }
        } catch { guard error == .otherKey else { throw error } }
        try rebuild(because: reason, keys: nil)
        _ = try connect()
    }

    /// The lock file has its own identity as its text, and a copy of it has another identity.
    var isCopy: Bool {
        (try? FileIdentity(of: lockPath))?.matches(lockText) == false
    }

    private var lockText: String { File.content(lockPath, bytesMax: FileIdentity.textBytesMax) }

    func acceptCopy() { if isCopy { unlink(lockPath) } }

    func close() {
        // If this fails, the log still has the moves.
        if repair == nil, connection?.isInPlace == true { try? connection?.foldRooms() }
        // The open connection may be all that is left of the rows.
        if connection?.isInPlace == false { repair = Repair(problem: .removed) }
        if repair != nil { _ = try? connect() }
        disconnect()
        release()
    }

    private func disconnect() {
        if repair == nil, let connection, connection.isInPlace {
            connection.tables.database.checkpointOnClose()
        }
        connection = nil
    }

    private func release() {
        draft = nil
        connection = nil
        repair = nil
        isVerified = false
        // A child process has the descriptor too, until it runs its program.
        if let lock { flock(lock.descriptor, LOCK_UN) }
        lock.take()?.close()
    }

    private func connect() throws(StoreProblem) -> StoreConnection {
        if repair?.problem == .removed, connection?.isInPlace == true { repair = nil }
        if repair == nil, let connection { return connection }
        try takeLock()
        if repair == nil {
            do { return try open() } catch {
                guard error.isPermanent else { throw error }
                repair = Repair(problem: error)
            }
        }
        if let (problem, until) = repair?.failure, .now < until { throw problem }
        let start = ContinuousClock.now
        let reason = (repair?.problem ?? .damaged).description(for: ReplicaFile.name)
        do { try rebuild(because: reason, keys: keys) } catch {
            // Each attempt may fill the disk for a moment, so they take a tenth of the time.
            repair?.failure = (error, .now + (.now - start) * 10)
            throw error
        }
        return try open()
    }

    private func takeLock() throws(StoreProblem) {
        var status = stat()
        if let lock, fstat(lock.descriptor, &status) == 0, status.st_nlink > 0 { return }
        lock.take()?.close()
        do { lock = try File(lockPath, .readWrite, .create) } catch {
            throw StoreProblem(error)
        }
        if let file = lock, flock(file.descriptor, LOCK_EX | LOCK_NB) != 0, errno == EWOULDBLOCK {
            lock.take()?.close()
            throw .locked
        }
        unlink(files.path + StoreDraft.ending)
        if !isCopy, let text = try? FileIdentity(of: lockPath)?.text, text != lockText {
            // On a full disk the lock stays as it is, and the next opening tries again.
            try? lock?.write(Array(text.utf8), at: 0)
        }
    }

    private func open() throws(StoreProblem) -> StoreConnection {
        guard let opened = try StoreConnection(files, writeAheadBytesMax: writeAheadBytesMax) else {
            draft = nil
            try StoreDraft(of: files, key: keyring.primary).finish(DiskState())
            return try open()
        }
        if let key = keys.first(where: { $0.id == opened.tables.summary.keyID }) {
            try opened.tables.use(key)
        }
        if !isVerified {
            try opened.verify()
            // The store must also run on a disk that lacks the space. The next start tries again.
            if opened.tables.hasRoomsKey { try? opened.wipeOnce() }
        }
        connection = opened
        isVerified = true
        return opened
    }

    private func rebuild(because reason: String, keys: [Key]?) throws(StoreProblem) {
        draft = nil
        var old = connection?.tables.database
        do throws(StoreProblem) {
            if old == nil, try files.exists() { old = try Database(path: files.path) }
        } catch { guard error.isPermanent else { throw error } }
        let kept = try StoreDraft(of: files, key: keyring.primary)
            .salvage(old, known: connection?.tables.summary, keys: keys)
        connection = nil
        repair = nil
        loss = "\(reason); it was rebuilt with \(kept.rooms) rooms and \(kept.entries) entries"
    }

    func removeReplaced() {
        for ending in [""] + Self.companions {
            unlink("\(files.path).\(Self.replacedLabel)\(ending)")
        }
    }
}
