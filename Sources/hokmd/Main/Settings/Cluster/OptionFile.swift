import ClusterConfiguration
import Core
import Gateway
import Monitoring
import Platform
import Sockets
import StoreMessages
import StorePostgres
import StoreRuntime

/// An option of the cluster that names a file or a folder. The cluster's configuration has the content.
struct OptionFile: Sendable {
    let row: Setting
    /// Its name in the log and in `hokmd check`.
    let subject: String
    let alarm: AlarmKind
    /// Whether the content protects something. It is a secret then, and a new node does not start without it.
    let isSecret: Bool
    /// Reads the content from the path, which blocks. The settings have further paths that it needs.
    let read: @Sendable (String, Settings) throws -> [UInt8]
    /// Throws if a content has a mistake, and otherwise describes it. It gets the name of the file too.
    let check: @Sendable ([UInt8], String, Settings) throws -> String

    static let all = [
        certificate, authKeys, wordFilter, brand, webhookSecrets, authorization, storeURL,
    ]

    static func of(_ row: Setting) -> OptionFile? { all.first { $0.row.name == row.name } }

    /// Its content has the files of `tls-cert` and `tls-key`, which must change together.
    static let certificate = OptionFile(
        row: Settings.row(\.tlsCertificate), subject: "certificate", alarm: .configurationRefused,
        isSecret: true
    ) { _, settings in
        guard let contents = try settings.certificate()?.read() else { return [] }
        return PackedFiles(contents).bytes
    } check: { bytes, path, settings in
        let files = CertificateFiles(
            certificate: path, key: settings.tlsKey?.text ?? path, contents: PackedFiles(bytes).pair
        )
        _ = try files.validity()
        return path
    }

    static let authKeys = OptionFile(
        row: Settings.row(\.site.authKeysFile), subject: "auth keys", alarm: .authKeysRefused,
        isSecret: true
    ) { path, _ in
        let bytesMax = AuthKeys.bytesMax
        if let secret = try naming(path, { try PrivateFile.readText(path, bytesMax: bytesMax) }) {
            return secret
        }
        let bytes = try TextFile.readText(path, bytesMax: bytesMax)
        guard (try? VerificationKeys(jwks: bytes))?.hasSecret == true else { return bytes }
        let remedy = PrivateFile.remedy(for: path)
        throw SettingsError.unreadable(
            file: path, reason: "it has a secret that others may read; restrict it with \(remedy)")
    } check: { bytes, path, _ in
        do throws(VerificationKeys.Invalid) {
            return "\(path): \(try VerificationKeys(jwks: bytes).summary)"
        } catch { throw SettingsError.unreadable(file: path, reason: error.reason) }
    }

    static let wordFilter = OptionFile(
        row: Settings.row(\.wordFilter), subject: "word filter", alarm: .wordFilterRefused,
        isSecret: false
    ) { path, _ in
        // Room for about 25,000 words.
        try TextFile.readText(path, bytesMax: 256 << 10)
    } check: { bytes, path, _ in
        do throws(WordFilter.ListError) {
            let filter = try WordFilter(list: String(decoding: bytes, as: UTF8.self))
            return "\(path): \(filter.count) entries"
        } catch {
            throw SettingsError.unreadable(file: "\(path):\(error.line)", reason: error.reason)
        }
    }

    /// Its content has only the files that the page uses.
    static let brand = OptionFile(
        row: Settings.row(\.site.brandFolder), subject: "brand", alarm: .brandRefused,
        isSecret: false
    ) { path, _ in
        PackedFiles(files: try BrandFiles(folder: path).contents).bytes
    } check: { bytes, path, _ in
        let files = BrandFiles(PackedFiles(bytes).files, folder: path)
        _ = try files.brand()
        return "\(path): \(files.names.joined(separator: ", "))"
    }

    static let webhookSecrets = OptionFile(
        row: Settings.row(\.site.webhookSecretFile), subject: "webhook secrets",
        alarm: .webhookSecretRefused, isSecret: true
    ) { path, _ in
        try WebhookSecrets.read(path)
    } check: { bytes, path, _ in
        _ = try WebhookSecrets(bytes, path: path)
        return path
    }

    static let authorization = OptionFile(
        row: Settings.row(\.site.webhookAuthorizationFile), subject: "webhook secrets",
        alarm: .webhookSecretRefused, isSecret: true
    ) { path, _ in
        try WebhookSecrets.read(path)
    } check: { bytes, path, _ in
        _ = try WebhookSecrets.headerValue(bytes, path: path)
        return path
    }

    static let storeURL = OptionFile(
        row: Settings.row(\.site.storeURLFile), subject: "database", alarm: .configurationRefused,
        isSecret: true
    ) { path, _ in
        try Settings.database(path) { () throws(StoreFailure) in try PostgresURL.read(path) }
    } check: { bytes, path, _ in
        try Settings.database(path) { () throws(StoreFailure) in try PostgresURL(bytes) }
            .description
    }

    /// Reads and checks the content that these settings name. It blocks.
    func load(_ settings: Settings) -> Result<[UInt8], Failure> {
        let path = settings.text(of: row)
        do {
            let bytes = try read(path, settings)
            _ = try check(bytes, path, settings)
            return .success(bytes)
        } catch { return .failure(Failure(.badConfiguration, Failure.reason(of: error))) }
    }

    /// The paths whose change can change the content. It blocks.
    func watchedPaths(_ settings: Settings) -> [String] {
        let path = settings.text(of: row)
        if row.sets(\.tlsCertificate) { return [path, settings.tlsKey?.text ?? path] }
        let names = row.isFolder ? (try? Folder.names(in: path)) ?? [] : []
        return [path] + names.filter(BrandFiles.mayUse).sorted().map { "\(path)/\($0)" }
    }

    private static func naming<Value>(_ path: String, _ body: () throws -> Value)
        throws(SettingsError) -> Value
    {
        do { return try body() } catch { throw .unreadable(file: path, reason: "\(error)") }
    }
}

/// Several files as one content.
struct PackedFiles {
    private(set) var files: [String: [UInt8]] = [:]

    init(files: [String: [UInt8]]) { self.files = files }

    init(_ pair: CertificateFiles.Contents) {
        files = ["certificate": pair.certificate, "key": pair.key]
    }

    /// Bytes that no node has packed give no files.
    init(_ bytes: [UInt8]) {
        var reader = WireReader(bytes.span.bytes)
        while let name = try? reader.text(maxBytes: reader.remaining) {
            files[name] = try? reader.bytes(max: reader.remaining)
        }
    }

    var pair: CertificateFiles.Contents {
        .init(certificate: files["certificate"] ?? [], key: files["key"] ?? [])
    }

    /// Equal files give equal bytes.
    var bytes: [UInt8] {
        var writer = WireWriter()
        for (name, content) in files.sorted(by: { $0.key < $1.key }) {
            writer.text(name)
            writer.bytes(content)
        }
        return writer.bytes
    }
}
