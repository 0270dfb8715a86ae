import Keys
import Platform

/// Reads and creates the file with the cluster's keys.
enum KeyFile {
    /// The keys for these settings: those of the key file, or the development key if none is
    /// configured.
    static func keyring(of settings: Settings) throws(Failure) -> Keyring {
        if let path = settings.keyFile?.text { return try read(path) }
        return try DevelopmentKey(cluster: settings.cluster.text)
            .keyring(stateDirectory: settings.stateDirectory?.text)
    }

    /// Reads the keys. Refuses a file that other users may read, because its keys are no longer
    /// secret.
    static func read(_ path: String) throws(Failure) -> Keyring {
        var text: [UInt8]?
        do { text = try PrivateFile.readText(path, bytesMax: bytesMax) } catch {
            throw failure(path, error.description)
        }
        guard var bytes = text.take() else {
            throw failure(
                path, "others may read it; restrict it with \(PrivateFile.remedy(for: path))")
        }
        do throws(Keyring.FileError) {
            return try Keyring(wiping: &bytes)
        } catch {
            let reason =
                switch error {
                case .empty: "the file contains no key; create one with hokmd keygen"
                case .badKey(let line): "line \(line) is not a key of 32 bytes in base64"
                case .tooMany: "more than \(Keyring.keysMax) keys"
                }
            throw Failure(.badConfiguration, "\(path): \(reason)")
        }
    }

    static func newKey() throws(Failure) -> Key {
        if let key = Key.generate() { return key }
        throw Failure(.failed, "there is no locked memory for keys")
    }

    /// Larger than any file with keys and comments.
    private static let bytesMax = 64 << 10

    /// Creates a key file that only its owner may read. Never replaces an existing file.
    static func create(_ path: String, _ keyring: Keyring) throws(Failure) {
        do { try PrivateFile.create(path, Array(keyring.fileText.utf8)) } catch {
            throw failure(path, error.description)
        }
    }

    private static func failure(_ path: String, _ reason: String) -> Failure {
        Failure(.badConfiguration, "key file \(path): \(reason)")
    }
}
