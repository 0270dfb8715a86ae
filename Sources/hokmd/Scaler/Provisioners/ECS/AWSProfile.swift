internal import Glibc

/// A named profile in the files of the AWS command line.
struct AWSProfile: Equatable, Sendable {
    let name: String
    private let configFile: String
    private let credentialsFile: String

    /// With one of these settings, the profile acts under another identity than its keys have.
    private static let unsupportedSettings = [
        "role_arn", "sso_session", "sso_start_url", "login_session", "credential_process",
    ]

    init(_ name: String, variable: (String) -> String?) {
        self.name = name
        let folder = "\(variable("HOME") ?? "")/.aws"
        configFile = variable("AWS_CONFIG_FILE") ?? "\(folder)/config"
        credentialsFile = variable("AWS_SHARED_CREDENTIALS_FILE") ?? "\(folder)/credentials"
    }

    /// Reads the files for each call, because other programs renew the keys in them.
    func credentials() async throws(ProvisionerError) -> AWSCredentials {
        let sections = [
            try await Self.settings(in: credentialsFile, under: [name]),
            try await Self.settings(
                in: configFile, under: ["profile \(name)"] + (name == "default" ? [name] : [])),
        ]
        for key in Self.unsupportedSettings where sections.contains(where: { $0[key] != nil }) {
            throw .failed(
                "ecs: AWS_PROFILE \(name) has \(key), but hokmd reads only a profile's keys; "
                    + "name another profile, or unset the variable")
        }
        guard let settings = sections.first(where: { $0["aws_access_key_id"] != nil }),
            let keyID = settings["aws_access_key_id"],
            let secret = settings["aws_secret_access_key"]
        else {
            throw .failed(
                "ecs: AWS_PROFILE \(name) has no aws_access_key_id and aws_secret_access_key in "
                    + "\(credentialsFile) or \(configFile)")
        }
        return AWSCredentials(keyID: keyID, secret: secret, token: settings["aws_session_token"])
    }

    /// The settings in the sections with these titles of an INI file, which may be missing.
    private static func settings(
        in path: String, under titles: [String]
    ) async throws(ProvisionerError) -> [String: String] {
        guard access(path, F_OK) == 0 || errno != ENOENT else { return [:] }
        var settings: [String: String] = [:]
        var isInside = false
        for line in try await EngineFile.text(path).split(whereSeparator: \.isNewline) {
            let line = line.drop(while: \.isWhitespace)
            if line.hasPrefix("[") {
                let words = line.dropFirst().prefix { $0 != "]" }
                    .split { $0.isWhitespace || $0 == "\"" || $0 == "'" }
                isInside = titles.contains(words.joined(separator: " "))
            } else if isInside {
                // The first word of a comment begins with # or ;, so it is no setting's name.
                let words = line.split(maxSplits: 1) { $0 == "=" || $0 == ":" }
                    .compactMap { $0.split(whereSeparator: \.isWhitespace).first }
                if words.count == 2 { settings[words[0].lowercased()] = String(words[1]) }
            }
        }
        return settings
    }
}
