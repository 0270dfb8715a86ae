import Admin
import Glibc
import Keys
import Platform
import Testing

@testable import hokmd

/// Keys and tokens in files that an editor of another system saved.
@Suite struct WrittenFilesTests {
    /// The text in each encoding that editors use, with the line ends of Windows.
    private static func encodings(_ text: String) -> [[UInt8]] {
        let lines = text.split(separator: "\n").map { "\($0)\r\n" }.joined()
        let units = Array(("\u{FEFF}" + lines).utf16)
        return [
            Array(lines.utf8), Array(("\u{FEFF}" + lines).utf8),
            units.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] },
            units.flatMap { [UInt8($0 >> 8), UInt8($0 & 0xFF)] },
        ]
    }

    /// Runs with the path of a private file of these bytes.
    private func with<Result>(
        _ bytes: [UInt8], _ body: (String) throws -> Result
    ) throws -> Result {
        var template = Array("/tmp/hokmd-files-XXXXXX".utf8CString)
        let folder = try #require(mkdtemp(&template).map { String(cString: $0) })
        defer {
            unlink("\(folder)/file")
            rmdir(folder)
        }
        try PrivateFile.create("\(folder)/file", bytes)
        return try body("\(folder)/file")
    }

    @Test func `a key file is read in any encoding`() throws {
        let keyring = Keyring(primary: try #require(Key.generate()))
        for bytes in Self.encodings("# ours\n" + keyring.fileText) {
            let read = try with(bytes) { try KeyFile.read($0) }
            #expect(read.keys.map(\.id) == keyring.keys.map(\.id))
        }
    }

    @Test func `a key file in an older encoding is refused with the cause`() throws {
        let failure = #expect(throws: Failure.self) {
            try with(Array("# schl\u{FC}ssel\n".unicodeScalars.map { UInt8($0.value) })) {
                try KeyFile.read($0)
            }
        }
        #expect(failure?.reason.contains("1:7: the text is not UTF-8") == true)
    }

    @Test func `a token file is read in any encoding`() throws {
        let token = String(repeating: "t", count: 512)
        for bytes in Self.encodings(token) {
            #expect(try with(bytes) { try TokenFile(path: $0).lines[0].bearer } == token)
        }
        for text in ["\(token)t", "\(token)\nmore", "short", "with a space in it"] {
            #expect(throws: SecretFileError.self) {
                try with(Array(text.utf8)) { try TokenFile(path: $0) }
            }
        }
    }
}
