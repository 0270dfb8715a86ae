import Glibc
import Platform
import Testing

@Suite final class FileTests {
    private let folder: String

    init() throws {
        var template = Array("/tmp/hokmd-platform-XXXXXX".utf8CString)
        folder = try #require(mkdtemp(&template).map { String(cString: $0) })
    }

    deinit {
        for name in (try? Folder.names(in: folder)) ?? [] { remove("\(folder)/\(name)") }
        rmdir(folder)
    }

    private func status(_ name: String) -> stat {
        var status = stat()
        #expect(stat("\(folder)/\(name)", &status) == 0)
        return status
    }

    @Test(arguments: [0, 1, 16_383, 16_384, 16_385, 100_000])
    func `a read ends at the end of the file or at its limit`(count: Int) throws {
        let bytes = (0..<count).map { UInt8($0 % 251) }
        try AtomicFile.write(bytes, to: "\(folder)/file")
        for limit in [0, 1, 16_384, 20_000, .max] {
            #expect(try File.read("\(folder)/file", bytesMax: limit) == Array(bytes.prefix(limit)))
        }
        let file = try File("\(folder)/file")
        defer { file.close() }
        #expect(try file.read(from: 7, bytesMax: .max) == Array(bytes.dropFirst(7)))
    }

    @Test func `a file without a size is read up to the limit`() throws {
        #expect(try File.read("/dev/zero", bytesMax: 100_000).count == 100_000)
    }

    @Test func `a failure has the number and the text of the system`() throws {
        try AtomicFile.write([1], to: "\(folder)/file")
        for (name, number) in [("none", ENOENT), ("", EISDIR), ("file/", ENOTDIR)] {
            #expect(throws: SystemError(number: number)) {
                try File.read("\(self.folder)/\(name)", bytesMax: 1)
            }
        }
        let full = try File("/dev/full", .writeOnly)
        defer { full.close() }
        #expect(throws: SystemError(number: ENOSPC)) { try full.write([1]) }
        #expect(SystemError(number: ENOENT).text == "No such file or directory")
        #expect("\(SystemError(number: ENOENT))" == "no such file or directory")
    }

    @Test func `an atomic write replaces a longer draft, and leaves only a private file`() throws {
        let draft = try File("\(folder)/draft", .writeOnly, .create, mode: 0o644)
        try draft.write([9, 9, 9])
        draft.close()
        try AtomicFile.write([1], to: "\(folder)/file", draft: "\(folder)/draft")
        #expect(try File.read("\(folder)/file", bytesMax: 9) == [1])
        #expect(try Folder.names(in: folder) == ["file"])
        #expect(status("file").st_mode & 0o777 == 0o600)
    }

    @Test func `a failed atomic write leaves no draft`() throws {
        try Folder.make("\(folder)/file")
        #expect(throws: SystemError(number: EISDIR)) {
            try AtomicFile.write([1], to: "\(self.folder)/file")
        }
        #expect(try Folder.names(in: folder) == ["file"])
    }

    @Test func `a rewrite takes turns between two files, so that it needs no new blocks`() throws {
        try AtomicFile.rewrite([1], to: "\(folder)/file")
        let (current, spare) = (status("file").st_ino, status("file.spare").st_ino)
        try AtomicFile.rewrite([2], to: "\(folder)/file")
        #expect(status("file").st_ino == spare && status("file.spare").st_ino == current)
        #expect(try File.read("\(folder)/file", bytesMax: 9) == [2])
    }

    @Test func `a private file is never replaced, and not read once others may read it`() throws {
        let path = "\(folder)/key"
        try PrivateFile.create(path, [1])
        #expect(throws: SystemError(number: EEXIST)) { try PrivateFile.create(path, [2]) }
        #expect(try PrivateFile.read(path, bytesMax: 9) == [1])
        chmod(path, 0o604)
        #expect(try PrivateFile.read(path, bytesMax: 9) == nil)
    }
}
