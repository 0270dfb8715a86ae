import Admin
import Gateway
import Logging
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
        site.apply(try files.brand())
        self.path = path
        self.site = site
        self.log = log
        latest = Mutex(.success(files))
    }

    /// Checks the folder without using it.
    static func finding(for path: String) -> CheckFinding {
        do throws(BrandError) {
            let files = try BrandFiles(folder: path)
            _ = try files.brand()
            guard !files.names.isEmpty else {
                let text = "\(path): it has no brand.json, logo or card-back"
                return CheckFinding("brand", .warning, text)
            }
            return CheckFinding("brand", .ok, "\(path): \(files.names.joined(separator: ", "))")
        } catch { return CheckFinding("brand", .error, error.description) }
    }

    /// Reads the folder, which blocks. If it is missing or invalid, the previous brand stays.
    func reloadIfChanged(on node: LocalNode) {
        latest.withLockIfAvailable { latest in
            let files = Result { () throws(BrandError) in try BrandFiles(folder: path) }
            guard files != latest else { return }
            latest = files
            do throws(BrandError) {
                site.apply(try files.get().brand())
                log.notice("brand reloaded")
                node.fileProblems.withLock { $0[.brandRefused] = nil }
            } catch {
                log.error("brand refused", metadata: ["reason": "\(error)"])
                node.fileProblems.withLock { $0[.brandRefused] = error.description }
            }
        }
    }
}
