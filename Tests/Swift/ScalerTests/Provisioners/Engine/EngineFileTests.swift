import Platform
import Testing

@testable import Provisioners
@testable import Scaler

@Suite struct EngineFileTests {
    @Test func `credentials are read as Windows saves them`() async throws {
        let folder = try ScriptFolder()
        let text = "\u{FEFF}[default]\r\nkey = a\r\n"
        let utf16 = text.utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
        for (name, bytes) in [("utf8", Array(text.utf8)), ("utf16", utf16)] {
            try PrivateFile.create("\(folder.path)/\(name)", bytes)
            #expect(try await EngineFile.text("\(folder.path)/\(name)") == "[default]\nkey = a")
        }
    }
}
