import Gateway
import Logging
import Monitoring
import Synchronization

/// Loads the operator's brand into the web client, and again whenever its folder changes.
final class BrandFolder: Sendable {
    private let path: String
    private let site: WebSite
    private let log: Logger
    /// The result of the latest read, so that each change is handled and logged once.
    private let latest: Mutex<Result<BrandFiles, BrandError>>

    init(path: String, site: WebSite, log: Logger) throws(BrandError) {
        let files = try BrandFiles(folder: path)
        self.path = path
        self.site = site
        self.log = log
        latest = Mutex(.success(files))
        try apply(files)
    }

    private func apply(_ files: BrandFiles) throws(BrandError) {
        site.apply(try files.brand())
        guard let warning = files.warning else { return }
        log.warning("brand incomplete", metadata: ["reason": "\(warning)"])
    }

    /// Checks the folder without using it.
    static func finding(for path: String) -> CheckFinding {
        do throws(BrandError) {
            let files = try BrandFiles(folder: path)
            _ = try files.brand()
            if let warning = files.warning { return CheckFinding("brand", .warning, warning) }
            return CheckFinding("brand", .ok, "\(path): \(files.names.joined(separator: ", "))")
        } catch { return CheckFinding("brand", .error, error.description) }
    }

    /// Reads the folder, which blocks. If it is missing or invalid, the previous brand stays.
    func reloadIfChanged(reportingTo alarms: AlarmBoard) {
        latest.withLockIfAvailable { latest in
            let files = Result { () throws(BrandError) in try BrandFiles(folder: path) }
            guard files != latest else { return }
            latest = files
            do throws(BrandError) {
                try apply(files.get())
                log.notice("brand reloaded")
                alarms.post(.brandRefused, refusal: nil)
            } catch {
                log.error("brand refused", metadata: ["reason": "\(error)"])
                alarms.post(.brandRefused, refusal: error.description)
            }
        }
    }
}
