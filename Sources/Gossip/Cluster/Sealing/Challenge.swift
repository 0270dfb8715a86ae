internal import CSodium
public import Core

/// Creates and checks the cookies with which a sender proves that it is running now and receives
/// packets at its address.
///
/// The node stores nothing per sender (like RFC 9147, section 5.1). A cookie is the SipHash of the
/// sender's id, its instance, its address and the time, with a secret that this instance of the
/// node has drawn.
public struct Challenge: Sendable {
    /// A cookie is valid during the epoch in which it was created and the next one.
    public static let epoch: Duration = .seconds(5)

    private let secret: [UInt8]

    public init(using generator: inout Randomness) {
        var secret: [UInt8] = []
        for _ in 0..<2 {
            withUnsafeBytes(of: generator.next()) { secret.append(contentsOf: $0) }
        }
        self.secret = secret
    }

    public func cookie(
        for sender: NodeID, instance: UInt64, at address: Address, now: Instant
    ) -> UInt64 {
        cookie(sender, instance, address, UInt64(bitPattern: epoch(of: now)))
    }

    public func accepts(
        _ cookie: UInt64, from sender: NodeID, instance: UInt64, at address: Address, now: Instant
    ) -> Bool {
        let epoch = epoch(of: now)
        return cookie == self.cookie(sender, instance, address, UInt64(bitPattern: epoch))
            || cookie == self.cookie(sender, instance, address, UInt64(bitPattern: epoch - 1))
    }

    private func epoch(of now: Instant) -> Int64 {
        now.nanoseconds / Challenge.epoch.nanoseconds
    }

    private func cookie(
        _ sender: NodeID, _ instance: UInt64, _ address: Address, _ epoch: UInt64
    ) -> UInt64 {
        let input: InlineArray<6, UInt64> = [
            sender.rawValue, instance, address.high, address.low, UInt64(address.port), epoch,
        ]
        var output: UInt64 = 0
        input.span.withUnsafeBytes { input in
            withUnsafeMutableBytes(of: &output) { output in
                guard let start = input.baseAddress?.assumingMemoryBound(to: UInt8.self),
                    let hash = output.baseAddress?.assumingMemoryBound(to: UInt8.self)
                else { return }
                crypto_shorthash(hash, start, UInt64(input.count), secret)
            }
        }
        return output
    }
}
