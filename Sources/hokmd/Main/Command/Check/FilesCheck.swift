import Admin
import ClusterConfiguration
import Core
import Gateway
import Glibc
import Gossip
import Keys
import Platform
import Policy
import Sockets
import Text

/// Checks the files and folders that the configuration names.
struct FilesCheck {
    let settings: Settings

    var findings: [CheckFinding] {
        [keyFile, stateDirectory] + policy + auditLog + adminPort + certificate + contents
    }

    /// Throws if the admin port would prevent the node from starting. Called before gossip starts: otherwise the
    /// node would join or found a cluster, or launch servers, only to leave at once.
    func requireUsable() throws(Failure) {
        if let wrong = adminPort.first(where: { $0.outcome == .error }) {
            throw Failure(.badConfiguration, "\(wrong.subject): \(wrong.text)")
        }
        _ = try settings.certificate()
    }

    /// The certificate and the database have checks of their own.
    private var contents: [CheckFinding] {
        let files: [OptionFile] = [.wordFilter, .brand, .webhookSecrets, .authorization, .authKeys]
        let findings = files.filter { !settings.hasDefault($0.row) }.compactMap {
            file -> CheckFinding? in
            let path = settings.text(of: file.row)
            guard file.row.key.map({ settings.role.uses($0.part) }) == true else {
                let text = "not needed: only nodes with a state-dir send webhooks"
                return file.row.sets(\.site.webhookSecretFile)
                    ? CheckFinding(file.subject, .ok, text) : nil
            }
            let finding = CheckFinding.of(file.subject) {
                try file.check(file.read(path, settings), path, settings)
            }
            guard finding.outcome == .ok, file.row.isFolder,
                let warning = try? BrandFiles(folder: path).warning
            else { return finding }
            return CheckFinding(file.subject, .warning, warning)
        }
        return findings + AuthKeys.warnings(for: settings)
    }

    private var keyFile: CheckFinding {
        let subject = "key file"
        guard let path = settings.keyFile?.text else {
            do throws(Failure) {
                _ = try DevelopmentKey(cluster: settings.cluster.text).present()
            } catch { return CheckFinding(subject, .error, error.reason) }
            let remote = settings.join.first { !Loopback.includes($0.address.host) }
            let consequence = remote.map { ", so this node cannot join \($0.text)" } ?? ""
            return CheckFinding(
                subject, .warning, "none: gossip and link are on loopback only\(consequence)")
        }
        return .of(subject) {
            let keyring = try KeyFile.read(path)
            let ids = keyring.keys.map { Key.text(of: $0.id) }
            return "\(path): \(Quantities.counted(ids.count, "key")), encrypting with \(ids[0])"
        }
    }

    private var stateDirectory: CheckFinding {
        let subject = "state folder"
        guard let path = settings.stateDirectory?.text else {
            return CheckFinding(
                subject, .warning, "none: this node is a new voter after each start")
        }
        let place = Self.writable(
            path, subject, spareFile: "\(path)/promises.spare", isCreated: true)
        guard place.outcome != .error else { return place }
        for name in [
            StateFile.lock.rawValue, "owner", "instance", StateFile.promises.rawValue, "peers",
        ] {
            let file = "\(path)/\(name)"
            guard access(file, R_OK | W_OK) != 0, errno != ENOENT else { continue }
            return CheckFinding(
                subject, .error, "\(file): \(SystemError.last); chown it to the user of the service"
            )
        }
        return place
    }

    private var policy: [CheckFinding] {
        guard settings.mode.hasScaler, let path = settings.policy?.text else { return [] }
        return [.of("policy") { try "\(path): \(settings.scalingPolicy().active)" }]
    }

    private var auditLog: [CheckFinding] {
        guard let path = settings.auditLog?.text else { return [] }
        let subject = "audit log"
        let folder = Self.parent(of: path)
        let place = Self.writable(folder, subject, spareFile: "\(path).key", isCreated: false)
        guard place.outcome == .ok else { return [place] }
        for file in [path, "\(path).head"] {
            guard access(file, R_OK | W_OK) != 0, errno != ENOENT else { continue }
            return [CheckFinding(subject, .error, "\(file): \(SystemError.last)")]
        }
        guard access("\(path).key", F_OK) == 0 else {
            return [CheckFinding(subject, .ok, "\(path): its key is created at the first start")]
        }
        do throws(SecretFileError) {
            _ = try AuditKey(file: "\(path).key")
            return [CheckFinding(subject, .ok, path)]
        } catch { return [CheckFinding(subject, .error, error.description)] }
    }

    /// Beyond loopback the admin port requires a token and TLS; without them it does not start.
    private var adminPort: [CheckFinding] {
        let subject = "admin port"
        if let path = settings.adminTokenFile?.text {
            do throws(SecretFileError) {
                _ = try TokenFile(path: path)
            } catch { return [CheckFinding(subject, .error, error.description)] }
        }
        guard !Loopback.includes(settings.admin.host) else { return [] }
        var missing: [String] = []
        if settings.adminTokenFile == nil { missing.append("admin-token-file") }
        if settings.tlsCertificate == nil { missing.append("tls-cert") }
        guard !missing.isEmpty else { return [] }
        return [
            CheckFinding(
                subject, .error,
                "\(settings.admin.text) is beyond loopback: \(missing.joined(separator: " and ")) must be set"
            )
        ]
    }

    private var certificate: [CheckFinding] {
        let subject = "certificate"
        do {
            guard let files = try settings.certificate() else {
                return settings.playersAddress.map { Loopback.includes($0.host) } ?? true
                    ? [] : [CheckFinding(subject, .warning, "none: players connect without TLS")]
            }
            guard let validity = try files.validity() else {
                return [
                    CheckFinding(subject, .error, "\(files.certificate): its dates are invalid")
                ]
            }
            return [Self.finding(subject, files.certificate, validity, now: SystemClock.seconds)]
                + (files.warning.map {
                    [CheckFinding(subject, .warning, "\(files.certificate): \($0)")]
                } ?? []) + exposed(files.key, subject)
        } catch { return [CheckFinding(subject, .error, Failure.reason(of: error))] }
    }

    private func exposed(_ path: String, _ subject: String) -> [CheckFinding] {
        var status = stat()
        guard stat(path, &status) == 0, status.st_mode & 0o007 != 0 else { return [] }
        return [
            CheckFinding(subject, .warning, "\(path): all users can read this key; use chmod o=")
        ]
    }

    static func finding(
        _ subject: String, _ file: String, _ validity: CertificateValidity, now: Int64
    ) -> CheckFinding {
        let until = RFC3339.text(milliseconds: validity.until * 1_000)
        guard now >= validity.from else {
            let from = RFC3339.text(milliseconds: validity.from * 1_000)
            return CheckFinding(subject, .error, "\(file): not valid before \(from)")
        }
        guard now < validity.until else {
            return CheckFinding(subject, .error, "\(file): expired \(until)")
        }
        let days = (validity.until - now) / 86_400
        return CheckFinding(
            subject, validity.needsRenewal(at: now) ? .warning : .ok,
            "\(file): valid until \(until), \(Quantities.counted(Int(days), "day"))")
    }

    /// Checks whether a folder exists and is writable, or could be created.
    ///
    /// - Parameters:
    ///   - spareFile: a file with which a node can start even if the disk is full.
    ///   - isCreated: whether the node creates a missing folder when it starts.
    private static func writable(
        _ path: String, _ subject: String, spareFile: String, isCreated: Bool
    ) -> CheckFinding {
        var status = stat()
        guard stat(path, &status) == 0 else {
            let error = SystemError.last
            let above = parent(of: path)
            guard error.number == ENOENT, isCreated, above != path else {
                return CheckFinding(subject, .error, "\(path): \(error)")
            }
            let place = writable(above, subject, spareFile: spareFile, isCreated: true)
            return place.outcome == .ok
                ? CheckFinding(subject, .ok, "\(path): created at the first start") : place
        }
        guard status.st_mode & S_IFMT == S_IFDIR else {
            return CheckFinding(subject, .error, "\(path): not a folder")
        }
        guard access(path, W_OK | X_OK) == 0 else {
            return CheckFinding(subject, .error, "\(path): \(SystemError.last)")
        }
        guard Folder.freeBytes(at: path) != 0 else {
            let outcome = access(spareFile, F_OK) == 0 ? CheckFinding.Outcome.warning : .error
            return CheckFinding(subject, outcome, "\(path): the disk is full")
        }
        return CheckFinding(subject, .ok, path)
    }

    private static func parent(of path: String) -> String {
        let parts = path.split(separator: "/").dropLast()
        let joined = parts.joined(separator: "/")
        guard path.hasPrefix("/") else { return joined.isEmpty ? "." : joined }
        return "/\(joined)"
    }
}
