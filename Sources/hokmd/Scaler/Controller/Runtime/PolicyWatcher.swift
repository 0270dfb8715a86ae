internal import Glibc
package import Logging
package import NIOCore
package import NIOPosix
package import Platform
package import Sockets

/// Watches the policy file and reports each new version, valid or not.
///
/// It watches the folder with inotify, which reports when the file was written or replaced. It also
/// checks the file's stamp regularly, because inotify misses some changes: on network file
/// systems, of symbolic links, of a folder that was created anew, and of a deleted file. Must be
/// used on its event loop only.
package final class PolicyWatcher {
    private let path: String
    private let read: @Sendable (String) -> PolicyChange
    private let interval: TimeAmount
    private let loop: SocketLoop
    private let thread: NIOThreadPool
    private let log: Logger
    private let onChange: (PolicyChange) -> Void
    private var known: FileStamp?
    /// The stamp at the last check. A file is read only when two checks in a row agree, because
    /// it may still be being written.
    private var seen: FileStamp?
    private var isReading = false
    /// Whether the file was written while it was being read.
    private var isOutdated = false
    private var isStopped = false
    private var events: FolderEvents?
    private var ticking: RepeatedTask?

    /// Two checks are needed to notice a change, and both happen within a second.
    package static let intervalDefault = TimeAmount.milliseconds(400)

    /// - Parameters:
    ///   - known: the stamp that the file had before it was last read.
    ///   - read: reads and checks the file; called on `thread`.
    ///   - onChange: called on `loop`.
    package init(
        _ path: String, known: FileStamp?, interval: TimeAmount = PolicyWatcher.intervalDefault,
        loop: SocketLoop, thread: NIOThreadPool, log: Logger,
        read: @escaping @Sendable (String) -> PolicyChange,
        onChange: @escaping (PolicyChange) -> Void
    ) {
        self.path = path
        self.known = known
        self.interval = interval
        self.loop = loop
        self.thread = thread
        self.log = log
        self.read = read
        self.onChange = onChange
        seen = known
    }

    package func start() {
        listen()
        let bound = NIOLoopBound(self, eventLoop: loop)
        ticking = loop.scheduleRepeatedTask(
            initialDelay: interval, delay: interval
        ) { _ in bound.value.tick() }
    }

    package func stop() {
        isStopped = true
        ticking?.cancel()
        events.take()?.close()
    }

    /// Reads the file even if its stamp did not change, as the operator requested.
    package func reload() { readNow(FileStamp(path)) }

    /// Handles an inotify event: the file was closed after writing, or moved here, so it is
    /// complete.
    private func handleWrite() {
        isOutdated = isReading
        // If the file is already gone again, another one is about to replace it.
        if let present = FileStamp(path), present != known { readNow(present) }
    }

    private func tick() {
        let present = FileStamp(path)
        defer { seen = present }
        guard present != known, present == seen else { return }
        readNow(present)
    }

    private func readNow(_ stamp: FileStamp?) {
        guard !isReading, !isStopped else { return }
        guard let stamp else {
            let wasThere = known != nil
            known = nil
            if wasThere { onChange(.gone) }
            return
        }
        isReading = true
        let bound = NIOLoopBound(self, eventLoop: loop)
        let path = path
        let read = read
        thread.runIfActive(eventLoop: loop) { read(path) }.whenComplete { result in
            let watcher = bound.value
            watcher.isReading = false
            guard case .success(let change) = result, !watcher.isStopped else { return }
            watcher.known = stamp
            watcher.onChange(change)
            if watcher.isOutdated { watcher.handleWrite() }
        }
    }

    private func listen() {
        let descriptor = inotify_init()
        guard descriptor >= 0 else { return warnOfPolling("\(SystemError.last)") }
        _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
        _ = fcntl(descriptor, F_SETFL, O_NONBLOCK)
        let slash = path.lastIndex(of: "/")
        let folder = slash.map { String(path[...$0]) } ?? "."
        let name = slash.map { String(path[path.index(after: $0)...]) } ?? path
        // Events for created or deleted files are not needed: most ways to replace a file begin
        // with them.
        let events = UInt32(IN_CLOSE_WRITE | IN_MOVED_TO)
        guard inotify_add_watch(descriptor, folder, events) >= 0 else {
            warnOfPolling("\(SystemError.last)")
            close(descriptor)
            return
        }
        let reader = FolderEvents(descriptor, of: name, on: loop, onWrite: handleWrite)
        self.events = reader
        do {
            try loop.poller.add(descriptor, for: .readable, owner: reader)
        } catch { warnOfPolling("\(error)") }
    }

    private func warnOfPolling(_ reason: String) {
        log.warning(
            "cannot watch the policy file; polling it instead",
            metadata: ["file": "\(path)", "reason": "\(reason)"])
    }
}

/// Filters inotify events by the name of one file. When another file of the folder is complete,
/// this one may be half written.
private final class FolderEvents: DescriptorOwner {
    private let descriptor: CInt
    private let name: String
    private let loop: SocketLoop
    /// `nil` once the descriptor is closed.
    private var onWrite: (() -> Void)?

    init(_ descriptor: CInt, of name: String, on loop: SocketLoop, onWrite: @escaping () -> Void) {
        self.descriptor = descriptor
        self.name = name
        self.loop = loop
        self.onWrite = onWrite
    }

    func close() {
        guard onWrite.take() != nil else { return }
        loop.poller.remove(descriptor)
        Glibc.close(descriptor)
    }

    func handle(_ readiness: Readiness) {
        var events = ByteBuffer()
        // inotify returns nothing if the buffer is too small for a whole event.
        events.writeWithUnsafeMutableBytes(minimumWritableBytes: 4096) {
            max(0, read(descriptor, $0.baseAddress, $0.count))
        }
        var isWatchedFile = false
        // inotify(7): the watch, the mask, a cookie, the name's length; then the name, filled with
        // zeros.
        while let head = events.readMultipleIntegers(
            endianness: .host, as: (Int32, UInt32, UInt32, UInt32).self),
            let bytes = events.readBytes(length: Int(head.3))
        {
            if bytes.prefix(while: { $0 != 0 }).elementsEqual(name.utf8) { isWatchedFile = true }
        }
        if isWatchedFile { onWrite?() }
    }
}
