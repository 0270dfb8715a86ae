internal import Glibc
internal import Logging
internal import Synchronization

/// The tokens that the admin port accepts. They follow the token file, so that an operator can be
/// added or removed without a restart. While the file is unusable, the last valid tokens stay.
final class CurrentTokens: Sendable {
    private struct State {
        var tokens: [AdminToken]
        var readAt = ContinuousClock.now
        /// The hash of the content that was parsed last.
        var fingerprint: Int?
        /// The error that was logged last.
        var error: SecretFileError?
    }

    /// How often the file is read, at most. Only a request makes the port read it.
    static let interval = Duration.seconds(1)

    private let path: String
    private let log: Logger
    private let state: Mutex<State>

    init(_ tokens: [AdminToken], path: String, log: Logger) {
        self.path = path
        self.log = log
        state = Mutex(State(tokens: tokens))
    }

    func tokens(at now: ContinuousClock.Instant) -> [AdminToken] {
        state.withLock { state in
            guard now - state.readAt >= Self.interval else { return state.tokens }
            state.readAt = now
            do throws(SecretFileError) {
                try read(into: &state)
                state.error = nil
            } catch {
                if error != state.error {
                    log.error("admin tokens not reloaded", metadata: ["reason": "\(error)"])
                }
                state.error = error
            }
            return state.tokens
        }
    }

    private func read(into state: inout State) throws(SecretFileError) {
        // A pipe can be read only once, and opening it again would block.
        var about = stat()
        if stat(path, &about) == 0, about.st_mode & S_IFMT != S_IFREG { return }
        let bytes = try TokenFile.read(path)
        let fingerprint = bytes.hashValue
        guard fingerprint != state.fingerprint else { return }
        let tokens = try TokenFile(bytes, path: path).tokens
        if tokens != state.tokens {
            log.notice("admin tokens reloaded", metadata: ["tokens": "\(tokens.count)"])
        }
        state.tokens = tokens
        state.fingerprint = fingerprint
    }
}
