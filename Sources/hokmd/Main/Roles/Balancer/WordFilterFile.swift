import Gateway
import Logging
import Monitoring
import Platform
import Synchronization

/// Loads the operator's word list into the gateway, and again whenever the file changes.
final class WordFilterFile: Sendable {
    private let path: String
    /// Where the last valid list is kept for the next start; nil without a state directory.
    private let copy: String?
    private let moderation: Moderation
    private let alarms: AlarmBoard
    private let log: Logger
    /// The result of the latest read, so that each change is handled and logged once.
    private let latest = Mutex<Result<[UInt8], SettingsError>?>(nil)

    /// Room for about 25,000 words.
    private static let bytesMax = 256 << 10

    init(
        path: String, stateFolder: String?, moderation: Moderation, alarms: AlarmBoard, log: Logger
    ) {
        self.path = path
        self.moderation = moderation
        self.alarms = alarms
        self.log = log
        copy = stateFolder.map { "\($0)/last-good-words.txt" }
        if let copy, let filter = try? Self.parse(Self.read(copy).get(), of: copy) {
            moderation.filter = filter
        }
        reloadIfChanged()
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
            let event = exchange(&latest, with: bytes) == nil ? "loaded" : "reloaded"
            do throws(SettingsError) {
                let list = try bytes.get()
                moderation.filter = try Self.parse(list, of: path)
                // A full disk only costs the copy.
                if let copy { try? AtomicFile.write(list, to: copy) }
                log.notice(
                    "word filter \(event)", metadata: ["entries": "\(moderation.filter.count)"])
                alarms.post(.wordFilterRefused, refusal: nil)
            } catch {
                log.error("word filter refused", metadata: ["reason": "\(error)"])
                alarms.post(.wordFilterRefused, refusal: error.description)
            }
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
