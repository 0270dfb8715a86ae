import Platform
import YAML

/// Reads and writes whole files that operators name.
enum TextFile {
    /// One byte more than `YAMLLimits` allows, so that the YAML parser refuses a larger file and
    /// states the limit.
    private static let bytesMax = YAMLLimits().bytesMax + 1

    static func write(_ text: String, to path: String) throws(Failure) {
        do throws(SystemError) {
            let file = try File(path, .writeOnly, [.create, .truncate], mode: 0o644)
            defer { file.close() }
            try file.write(Array(text.utf8))
        } catch { throw Failure(.failed, "\(path): \(error)") }
    }

    static func read(_ path: String) throws(SettingsError) -> [UInt8] {
        try read(path, bytesMax: bytesMax)
    }

    /// The file's text as UTF-8, from any encoding that `TextDecoder` supports.
    static func readText(_ path: String, bytesMax: Int = YAMLLimits().bytesMax)
        throws(SettingsError) -> [UInt8]
    {
        do { return try File.readText(path, bytesMax: bytesMax) } catch {
            throw .unreadable(file: path, reason: error.description)
        }
    }

    /// Reads at most `bytesMax` bytes of the file.
    static func read(_ path: String, bytesMax: Int) throws(SettingsError) -> [UInt8] {
        do { return try File.read(path, bytesMax: bytesMax) } catch {
            throw .unreadable(file: path, reason: error.description)
        }
    }
}
