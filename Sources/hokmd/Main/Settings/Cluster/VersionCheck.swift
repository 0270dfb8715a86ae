import ClusterConfiguration
import Gossip
import Platform
import Sockets
import Synchronization

/// Checks a version of the cluster's configuration as a whole, by the rules that a single node's files must meet.
final class VersionCheck: ConfigurationRules {
    private struct Question: Equatable {
        let values: ClusterValues
        let changed: [SettingKey]
        let known: [ContentDigest]
    }

    /// The machine asks again at each event while a change waits. On a busy machine, a check for each would take
    /// longer than the events take to arrive.
    private let answers = Mutex<
        [(question: Question, mistake: String?, until: ContinuousClock.Instant)]
    >([])
    /// The validity of a certificate depends on the time.
    private static let answerLifetime = Duration.seconds(10)

    /// Stands for a secret that this node does not have. It is a valid URL, and no check reads it as a file.
    private static let unknownSecret = Array("https://secret.invalid/".utf8)
    /// The clock of an authority may be ahead of this one.
    private static let clockLeewaySeconds: Int64 = 300

    func mistake(
        in values: ClusterValues, changed: [SettingKey], contents: [ContentDigest: [UInt8]]
    ) -> String? {
        let question = Question(
            values: values, changed: changed, known: values.digests.filter { contents[$0] != nil })
        return answers.withLock { answers in
            answers.removeAll { $0.until <= .now }
            if let answer = answers.first(where: { $0.question == question }) {
                return answer.mistake
            }
            let mistake = check(values, changed: changed, contents: contents)
            answers.append((question, mistake, .now + Self.answerLifetime))
            return mistake
        }
    }

    private func check(
        _ values: ClusterValues, changed: [SettingKey], contents: [ContentDigest: [UInt8]]
    ) -> String? {
        do {
            let settings = try settings(of: values, contents: contents)
            try settings.checkClusterOptions()
            // A node that brings values has changed none.
            for file in OptionFile.all {
                guard let key = file.row.key, changed.isEmpty || changed.contains(key),
                    let bytes = values[key]?.digest.flatMap({ contents[$0] })
                else { continue }
                _ = try file.check(bytes, Settings.clusterFile(file.row), Settings())
                if file.row.sets(\.tlsCertificate), !changed.isEmpty { try requireValidNow(bytes) }
            }
            if changed.isEmpty || changed.contains(where: { $0.part == .policy }) {
                _ = try values.policy()
            }
            return nil
        } catch { return Failure.reason(of: error) }
    }

    /// A file that has lost its end must not admit guests.
    func objection(toRemoving key: SettingKey) -> String? {
        key == Settings.row(\.site.auth).key
            ? "auth has no line; to admit guests, write `auth: off`" : nil
    }

    func renews(_ content: [UInt8], _ former: [UInt8]) -> Bool {
        certificate(content).hasSameNames(as: certificate(former))
    }

    /// The settings of a member that uses all parts.
    private func settings(of values: ClusterValues, contents: [ContentDigest: [UInt8]])
        throws(Failure) -> Settings
    {
        var settings = Settings()
        settings.stateDirectory = try? FolderPath(text: "state")
        let unknown = values.digests.map { ($0, Self.unknownSecret) }
        let contents = contents.merging(unknown) { known, _ in known }
        for (row, key) in Settings.shared
        where !settings.set(row, to: values[key], contents: contents) {
            throw Failure(
                .badConfiguration, "this release does not accept the value of \(row.name)")
        }
        return settings
    }

    private func requireValidNow(_ content: [UInt8]) throws {
        guard let validity = try certificate(content).validity() else { return }
        let now = SystemClock.seconds
        if validity.until <= now { throw Failure(.badConfiguration, "the certificate has expired") }
        if validity.from > now + Self.clockLeewaySeconds {
            throw Failure(.badConfiguration, "the certificate is not valid yet")
        }
    }

    private func certificate(_ content: [UInt8]) -> CertificateFiles {
        let name = Settings.clusterFile(OptionFile.certificate.row)
        return CertificateFiles(certificate: name, key: name, contents: PackedFiles(content).pair)
    }
}
