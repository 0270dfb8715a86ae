internal import Glibc
internal import Synchronization

/// Tells which files a process has written to and has not closed yet, by inotify(7).
///
/// It sees only writes on this machine, from the first question about a file's folder on.
package final class OpenWriters: Sendable {
    private struct Entry: Hashable {
        let folder: CInt
        let name: String
    }

    private let descriptor = inotify_init1(CInt(IN_NONBLOCK | IN_CLOEXEC))
    private let unclosed = Mutex<Set<Entry>>([])

    private static let events = UInt32(IN_MODIFY | IN_CLOSE_WRITE | IN_MOVED_TO | IN_DELETE)

    package init() {}

    deinit { close(descriptor) }

    package func isWriting(to path: String) -> Bool {
        guard let resolved = realpath(path, nil) else { return false }
        defer { free(resolved) }
        let target = String(cString: resolved)
        let folder = inotify_add_watch(descriptor, Folder.containing(target), Self.events)
        let name = String(target.split(separator: "/").last ?? "")
        return unclosed.withLock { unclosed in
            readEvents(into: &unclosed)
            return unclosed.contains(Entry(folder: folder, name: name))
        }
    }

    private func readEvents(into unclosed: inout Set<Entry>) {
        let headBytes = MemoryLayout<inotify_event>.size
        withUnsafeTemporaryAllocation(byteCount: 4_096, alignment: 8) { buffer in
            while case let count = read(descriptor, buffer.baseAddress, buffer.count), count > 0 {
                var offset = 0
                while offset < count {
                    let event = buffer.loadUnaligned(fromByteOffset: offset, as: inotify_event.self)
                    let name = buffer[(offset + headBytes)...].prefix(Int(event.len)).prefix {
                        $0 != 0
                    }
                    let entry = Entry(folder: event.wd, name: String(decoding: name, as: UTF8.self))
                    if event.mask & UInt32(IN_Q_OVERFLOW) != 0 {
                        unclosed = []
                    } else if event.mask & UInt32(IN_MODIFY) != 0 {
                        unclosed.insert(entry)
                    } else {
                        unclosed.remove(entry)
                    }
                    offset += headBytes + Int(event.len)
                }
            }
        }
    }
}
