import Admin
import Gateway
import Logging
import Platform
import Synchronization

/// Loads the keys for players' tokens, and again whenever their file changes.
final class AuthKeysFile: Sendable {
    let authenticator: Authenticator
    private let path: String
    private let log: Logger
    /// The result of the latest read, so that each change is handled and logged once.
    private let latest: Mutex<Result<Content, SettingsError>>

    private struct Content: Equatable {
        var bytes: [UInt8]
        var isPrivate: Bool
    }

    /// Room for about a hundred keys with their certificates.
    private static let bytesMax = 256 << 10

    init(path: String, _ site: SiteOptions, log: Logger) throws(SettingsError) {
        let content = Self.read(path)
        let keys = try Self.parse(try content.get(), of: path)
        authenticator = Authenticator(
            mode: site.auth, keys: keys, issuer: site.authIssuer?.text,
            audience: site.authAudience?.text)
        self.path = path
        self.log = log
        latest = Mutex(content)
        log.info("auth keys loaded", metadata: ["keys": "\(Self.summary(keys))"])
    }

    /// Checks the file without using it.
    static func finding(for path: String) -> CheckFinding {
        .of("auth keys") {
            let keys = try parse(try read(path).get(), of: path)
            return "\(path): \(summary(keys))"
        }
    }

    /// Reads the file, which blocks. If it is missing or invalid, the previous keys stay in use and
    /// the node has an alarm.
    func reloadIfChanged(on node: LocalNode) {
        latest.withLockIfAvailable { latest in
            let content = Self.read(path)
            guard content != latest else { return }
            latest = content
            do throws(SettingsError) {
                let keys = try Self.parse(try content.get(), of: path)
                authenticator.keys = keys
                node.fileProblems.withLock { $0[.authKeysRefused] = nil }
                log.notice("auth keys reloaded", metadata: ["keys": "\(Self.summary(keys))"])
            } catch {
                node.fileProblems.withLock { $0[.authKeysRefused] = error.description }
                log.error("auth keys refused", metadata: ["reason": "\(error)"])
            }
        }
    }

    var metric: MetricFamily {
        let refusals = authenticator.refusals
        return MetricFamily(
            "hokmd_auth_refusals_total", .counter, "Players refused for their token, by reason.",
            by: "reason", AuthRefusal.allCases.map { ($0.rawValue, Double(refusals[$0] ?? 0)) })
    }

    private static func summary(_ keys: VerificationKeys) -> String {
        keys.algorithms.joined(separator: ", ")
            + keys.ignored.map { "; \($0) is of another kind, and ignored" }.joined()
    }

    private static func read(_ path: String) -> Result<Content, SettingsError> {
        do throws(TextFileError) {
            let secret = try PrivateFile.readText(path, bytesMax: bytesMax)
            let bytes =
                if let secret { secret } else { try File.readText(path, bytesMax: bytesMax) }
            return .success(Content(bytes: bytes, isPrivate: secret != nil))
        } catch { return .failure(.unreadable(file: path, reason: error.description)) }
    }

    private static func parse(_ content: Content, of path: String) throws(SettingsError)
        -> VerificationKeys
    {
        let keys: VerificationKeys
        do throws(VerificationKeys.Invalid) {
            keys = try VerificationKeys(jwks: content.bytes)
        } catch { throw .unreadable(file: path, reason: error.reason) }
        guard content.isPrivate || !keys.hasSecret else {
            throw .unreadable(
                file: path,
                reason: "it has a secret that others may read; restrict it with chmod 600")
        }
        return keys
    }
}
