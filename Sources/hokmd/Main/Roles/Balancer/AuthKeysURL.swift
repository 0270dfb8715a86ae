import Core
import Game
import Gateway
import HTTPClient
import NIOCore
import NIOPosix
import Platform

/// Fetches the public keys at `auth-keys-url`, and keeps a copy of them in the state directory.
struct AuthKeysURL: Sendable {
    private let client: HTTPClient
    private let target: String
    /// Its name depends on the URL, so that another provider's keys are never used.
    private let copyPath: String?

    private static let timeMax = TimeAmount.seconds(5)

    init?(_ settings: Settings) {
        guard let url = settings.site.authKeysURL, let endpoint = HTTPEndpoint("\(url.origin)")
        else { return nil }
        client = HTTPClient(endpoint, on: NIOSingletons.posixEventLoopGroup.next())
        target = url.target
        let name = Hex.encode(Array(ShortHash.bytes(of: Array(url.text.utf8)).prefix(8)))
        copyPath = settings.stateDirectory.map { "\($0.text)/auth-keys-\(name).json" }
    }

    /// Reads the copy, which blocks. Nil if there is no usable one.
    func storedKeys() -> VerificationKeys? {
        copyPath.flatMap {
            try? VerificationKeys(
                jwks: File.read($0, bytesMax: AuthKeys.bytesMax), isPublished: true)
        }
    }

    func fetch() async -> Result<VerificationKeys, Failure> {
        do {
            let request = HTTPClient.Request("GET", target, responseBytesMax: AuthKeys.bytesMax)
            let response = try await client.response(to: request, until: .now() + Self.timeMax)
            guard response.status == 200 else {
                return failure("the server answered \(response.status)")
            }
            let keys = try VerificationKeys(jwks: response.body, isPublished: true)
            NIOThreadPool.singleton.submit { _ in store(response.body) }
            return .success(keys)
        } catch { return failure((error as? VerificationKeys.Invalid)?.reason ?? "\(error)") }
    }

    /// On a full disk, the keys still serve until the next start.
    private func store(_ bytes: [UInt8]) {
        guard let copyPath, (try? File.read(copyPath, bytesMax: AuthKeys.bytesMax)) != bytes
        else { return }
        try? AtomicFile.write(bytes, to: copyPath)
    }

    private func failure(_ reason: String) -> Result<VerificationKeys, Failure> {
        .failure(Failure(.failed, "auth-keys-url at \(client.endpoint): \(reason)"))
    }
}
