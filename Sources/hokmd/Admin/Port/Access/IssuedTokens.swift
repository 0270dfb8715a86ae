internal import Core
internal import Synchronization

/// The tokens of `hokmd token`, with which a browser may act on a port that has no token file.
final class IssuedTokens: Sendable {
    private let issued = Mutex<[(token: AdminToken, until: ContinuousClock.Instant)]>([])

    /// A working day.
    static let lifetime = Duration.seconds(12 * 3_600)
    /// Each request compares all of them. A further one replaces the oldest.
    private static let countMax = 64

    func issue(at now: ContinuousClock.Instant) -> String {
        let secret = (0..<16).map { _ in UInt8.random(in: 0 ... .max) }.hexText
        let token = (AdminToken(secret), now + Self.lifetime)
        issued.withLock { $0 = $0.suffix(Self.countMax - 1) + [token] }
        return secret
    }

    func tokens(at now: ContinuousClock.Instant) -> [AdminToken] {
        issued.withLock { $0.filter { now < $0.until }.map(\.token) }
    }
}
