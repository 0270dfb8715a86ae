import Platform
import Text
import YAML

/// Reads and writes whole files that operators name.
enum TextFile {
    /// One byte more than `YAMLLimits` allows, so that the YAML parser refuses a larger file and
    /// states the limit.
    private static let bytesMax = YAMLLimits().bytesMax + 1
    /// About 30,000 results of matches, which take several times as much memory when parsed.
    private static let textBytesMax = 64 << 20

    static func write(_ text: String, to path: String) throws(SettingsError) {
        do throws(SystemError) {
            let file = try File(path, .writeOnly, [.create, .truncate], mode: 0o644)
            defer { file.close() }
            try file.write(Array(text.utf8))
        } catch { throw .unreadable(file: path, reason: error.description) }
    }

    static func read(_ path: String) throws(SettingsError) -> [UInt8] {
        try read(path, bytesMax: bytesMax)
    }

    /// The file's text as UTF-8, from any encoding that `TextDecoder` supports.
    static func readText(_ path: String) throws(SettingsError) -> [UInt8] {
        let bytes = try read(path, bytesMax: textBytesMax + 1)
        guard bytes.count <= textBytesMax else {
            throw .unreadable(file: path, reason: "it has more than \(textBytesMax >> 20) MiB")
        }
        do throws(TextError) {
            return try TextDecoder.decode(bytes)
        } catch {
            let place = "\(path):\(error.line):\(error.column)"
            throw .unreadable(file: place, reason: error.reason)
        }
    }

    /// Reads at most `bytesMax` bytes of the file.
    static func read(_ path: String, bytesMax: Int) throws(SettingsError) -> [UInt8] {
        do { return try File.read(path, bytesMax: bytesMax) } catch {
            throw .unreadable(file: path, reason: error.description)
        }
    }
}
