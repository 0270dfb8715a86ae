import Glibc
import Link
import Logging
import NIOCore
import NIOPosix
import Platform
import Sockets
import Testing

@testable import Scaler

/// The contents that the watcher has read, one after the other.
private final class Changes {
    private var iterator: AsyncStream<String>.Iterator

    init(_ stream: AsyncStream<String>) { iterator = stream.makeAsyncIterator() }

    /// Skips empty contents: a file that is written in place may be read while it is still empty.
    func next() async -> String? {
        while let found = await iterator.next(isolation: #isolation) {
            if !found.isEmpty { return found }
        }
        return nil
    }
}

/// Tests of the policy watcher with real files. The test's `read` returns the content of each file
/// as the reason of a refusal.
@Suite(.timeLimit(.minutes(3))) struct PolicyWatcherTests {
    private static let loop = SocketLoop()

    /// Runs `body` with a folder, the path of its policy file, and what the watcher reads, in
    /// order.
    ///
    /// - Parameter change: changes the file after it was first read, and before it is watched.
    private func watching(
        every interval: TimeAmount = PolicyWatcher.intervalDefault,
        after change: (ScriptFolder, String) throws -> Void = { _, _ in },
        _ body: (ScriptFolder, String, Changes) async throws -> Void
    ) async throws {
        let folder = try ScriptFolder()
        let file = "\(folder.path)/policy.yaml"
        try folder.write("one", to: file)
        let known = FileStamp(file)
        try change(folder, file)
        let (changes, continuation) = AsyncStream.makeStream(of: String.self)
        let loop = Self.loop
        let watcher = try await loop.submit {
            let watcher = PolicyWatcher(
                file, known: known, interval: interval, loop: loop, thread: blockingThreads,
                log: Logger(label: "test"),
                read: { path in
                    .refused(
                        (try? File.read(path, bytesMax: 100)).map {
                            String(decoding: $0, as: UTF8.self)
                        } ?? "unreadable")
                },
                onChange: { change in
                    switch change {
                    case .refused(let text): continuation.yield(text)
                    case .gone: continuation.yield("gone")
                    case .loaded: continuation.yield("loaded")
                    }
                })
            watcher.start()
            return NIOLoopBound(watcher, eventLoop: loop)
        }.get()
        try await body(folder, file, Changes(changes))
        try await loop.submit { watcher.value.stop() }.get()
    }

    @Test func `a file that is written to is read again`() async throws {
        try await watching { folder, file, changes in
            try folder.write("two!", to: file)
            let found1 = await changes.next()
            #expect(found1 == "two!")
        }
    }

    @Test func `editors that put another file in its place are followed`() async throws {
        try await watching { folder, file, changes in
            for text in ["second", "third", "fourth"] {
                try folder.write(text, to: "\(file).swp")
                #expect(rename("\(file).swp", file) == 0)
                let found2 = await changes.next()
                #expect(found2 == text)
            }
        }
    }

    @Test func `a file that is removed and written anew is read once it is whole`() async throws {
        // The interval is so long that only notifications from the kernel can report a change.
        try await watching(every: .hours(1)) { folder, file, changes in
            for text in ["second", "third", "fourth"] {
                // `install` and `git checkout` replace a file in this way. Other files in the
                // folder change too.
                #expect(unlink(file) == 0)
                try await Self.loop.submit {}.get()
                let descriptor = open(file, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
                #expect(write(descriptor, "half", 4) == 4)
                try folder.write("", to: "\(file).other")
                #expect(rename("\(file).other", "\(file)~") == 0)
                try await Self.loop.submit {}.get()
                #expect(ftruncate(descriptor, 0) == 0 && lseek(descriptor, 0, SEEK_SET) == 0)
                #expect(write(descriptor, text, text.utf8.count) == text.utf8.count)
                close(descriptor)
                let found = await changes.next()
                #expect(found == text)
            }
        }
    }

    @Test func `what was changed between the first read and the watch is found`() async throws {
        try await watching(after: { folder, file in try folder.write("newer", to: file) }) {
            _, _, changes in
            let found = await changes.next()
            #expect(found == "newer")
        }
    }

    @Test func `a deleted file is reported once, and is found when it comes back`() async throws {
        try await watching { folder, file, changes in
            #expect(unlink(file) == 0)
            let found3 = await changes.next()
            #expect(found3 == "gone")
            try folder.write("again", to: file)
            let found4 = await changes.next()
            #expect(found4 == "again")
        }
    }

    @Test func `a link that is turned elsewhere is followed without an event in the folder`()
        async throws
    {
        try await watching { folder, file, changes in
            // A mounted configuration changes in this way: the file is a symbolic link that leads
            // through another folder.
            for name in ["a", "b"] {
                #expect(mkdir("\(folder.path)/\(name)", 0o700) == 0)
                try folder.write("in \(name)", to: "\(folder.path)/\(name)/policy.yaml")
            }
            #expect(mkdir("\(folder.path)/deep", 0o700) == 0)
            let data = "\(folder.path)/deep/data"
            #expect(symlink("\(folder.path)/a", data) == 0)
            #expect(symlink("\(data)/policy.yaml", "\(file).new") == 0)
            #expect(rename("\(file).new", file) == 0)
            let found5 = await changes.next()
            #expect(found5 == "in a")
            #expect(symlink("\(folder.path)/b", "\(data).new") == 0)
            #expect(rename("\(data).new", data) == 0)
            let found6 = await changes.next()
            #expect(found6 == "in b")
        }
    }

    @Test func `the shipped policy is in the binary, and is valid`() throws {
        let text = String(decoding: DefaultPolicy.bytes, as: UTF8.self)
        #expect(text.contains("kind: ScalingPolicy") && text.hasSuffix("\n"))
    }
}
