import Gateway
import Logging
import Monitoring
import Synchronization

/// Loads the operator's brand into the web client, and again whenever its folder changes.
final class BrandFolder: Sendable {
    private let path: String
    /// Where the last valid brand is kept for the next start; nil without a state directory.
    private let copy: String?
    private let site: WebSite
    private let alarms: AlarmBoard
    private let log: Logger
    /// The result of the latest read, so that each change is handled and logged once.
    private let latest = Mutex<Result<BrandFiles, BrandError>?>(nil)

    init(path: String, stateFolder: String?, site: WebSite, alarms: AlarmBoard, log: Logger) {
        self.path = path
        self.site = site
        self.alarms = alarms
        self.log = log
        copy = stateFolder.map { "\($0)/last-good-brand" }
        if let copy, let brand = try? BrandFiles(folder: copy).brand() { site.apply(brand) }
        reloadIfChanged()
    }

    private func apply(_ files: BrandFiles) throws(BrandError) {
        site.apply(try files.brand())
        // A full disk only costs the copy.
        if let copy { try? files.write(to: copy) }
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
    func reloadIfChanged() {
        latest.withLockIfAvailable { latest in
            let files = Result { () throws(BrandError) in try BrandFiles(folder: path) }
            guard files != latest else { return }
            let isFirst = exchange(&latest, with: files) == nil
            do throws(BrandError) {
                try apply(files.get())
                if !isFirst { log.notice("brand reloaded") }
                alarms.post(.brandRefused, refusal: nil)
            } catch {
                log.error("brand refused", metadata: ["reason": "\(error)"])
                alarms.post(.brandRefused, refusal: error.description)
            }
        }
    }
}
