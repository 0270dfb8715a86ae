import Gateway
import Logging
import Synchronization

/// Loads the operator's word list into the gateway, and again whenever the file changes.
final class WordFilterFile: Sendable {
    private let path: String
    private let moderation: Moderation
    private let log: Logger
    /// The result of the latest read, so that each change is handled and logged once.
    private let latest: Mutex<Result<[UInt8], SettingsError>>

    /// Room for about 25,000 words.
    private static let bytesMax = 256 << 10

    init(path: String, moderation: Moderation, log: Logger) throws(SettingsError) {
        let bytes = Self.read(path)
        moderation.filter = try Self.parse(try bytes.get(), of: path)
        self.path = path
        self.moderation = moderation
        self.log = log
        latest = Mutex(bytes)
        log.info("word filter loaded", metadata: ["entries": "\(moderation.filter.count)"])
    }

    /// Checks the file without using it.
    static func finding(for path: String) -> CheckFinding {
        .of("word filter") {
            let filter = try parse(try read(path).get(), of: path)
            return "\(path): \(filter.count) entries"
        }
    }

    /// Reads the file, which blocks. If it is missing or invalid, the previous list stays in use.
    func reloadIfChanged() {
        latest.withLockIfAvailable { latest in
            let bytes = Self.read(path)
            guard bytes != latest else { return }
            latest = bytes
            do throws(SettingsError) {
                moderation.filter = try Self.parse(try bytes.get(), of: path)
                log.notice(
                    "word filter reloaded", metadata: ["entries": "\(moderation.filter.count)"])
            } catch { log.error("word filter refused", metadata: ["reason": "\(error)"]) }
        }
    }

    private static func read(_ path: String) -> Result<[UInt8], SettingsError> {
        Result { () throws(SettingsError) in try TextFile.readText(path, bytesMax: bytesMax) }
    }

    private static func parse(_ bytes: [UInt8], of path: String) throws(SettingsError) -> WordFilter
    {
        do throws(WordFilter.ListError) {
            return try WordFilter(list: String(decoding: bytes, as: UTF8.self))
        } catch { throw .unreadable(file: "\(path):\(error.line)", reason: error.reason) }
    }
}
