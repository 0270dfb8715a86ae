internal import COpenSSL
public import Keys
internal import Synchronization

/// The keys that encrypt TLS 1.3 session tickets.
///
/// They are derived from the cluster's key and the day. A player can therefore resume a session on
/// any balancer, even after a restart, and the balancers do not have to exchange keys. A ticket is
/// valid on its day and the next (RFC 5077, section 4; RFC 8446, section 4.6.1).
///
/// The keys of any past day can be derived again, so only TLS 1.3 gets tickets. Its resumption makes
/// a new key exchange, whereas a TLS 1.2 ticket contains the secret that decrypts a recording of
/// the connection (RFC 9325, section 3.4).
public final class TicketKeys: Sendable {
    /// How long a ticket is valid, in seconds. With one day, the previous day's key is sufficient.
    static let lifetimeSeconds = 86_400

    /// The keys for one day and cluster key, and the name by which a ticket refers to them.
    struct KeySet: Sendable {
        var name: [UInt8]
        var cipher: Key
        var mac: Key
    }

    /// The known keys. New tickets use the first.
    private let keySets: Mutex<[KeySet]>

    /// - Parameter day: the number of days since 1970, in UTC.
    public init(keyring: Keyring, day: UInt64) {
        keySets = Mutex(Self.keySets(keyring, day))
    }

    /// Replaces the keys on a new day or for a new keyring. Tickets of the previous day stay valid.
    public func update(keyring: Keyring, day: UInt64) {
        let new = Self.keySets(keyring, day)
        keySets.withLock { $0 = new }
    }

    /// Derives today's keys, which come first, and the keys of the previous and the next day. The next day's are
    /// accepted because another node's clock may be ahead.
    private static func keySets(_ keyring: Keyring, _ day: UInt64) -> [KeySet] {
        [day, day &- 1, day &+ 1].flatMap { day in
            keyring.keys.compactMap { key in
                guard let name = key.derived(3 &* day, context: "hokmdTkt"),
                    let cipher = key.derived(3 &* day &+ 1, context: "hokmdTkt"),
                    let mac = key.derived(3 &* day &+ 2, context: "hokmdTkt")
                else { return nil }
                return KeySet(
                    name: name.withUnsafeBytes { Array($0.prefix(nameBytes)) }, cipher: cipher,
                    mac: mac)
            }
        }
    }
}

// MARK: - OpenSSL's side

extension TicketKeys {
    private static let nameBytes = 16
    private static let vectorBytes = 16

    /// The return values of OpenSSL's ticket callback.
    private enum Answer {
        static let failed: Int32 = -1
        static let unknown: Int32 = 0
        static let good: Int32 = 1
        static let renew: Int32 = 2
    }

    /// Prepares the encryption or decryption of a ticket (SSL_CTX_set_tlsext_ticket_key_evp_cb).
    func prepare(
        seals: Bool, name: UnsafeMutablePointer<UInt8>,
        vector: UnsafeMutablePointer<UInt8>, cipher: OpaquePointer, mac: OpaquePointer
    ) -> Int32 {
        let keySets = keySets.withLock { $0 }
        guard let first = keySets.first else { return Answer.unknown }
        if seals {
            guard RAND_bytes(vector, Int32(Self.vectorBytes)) == 1 else { return Answer.failed }
            for (index, byte) in first.name.enumerated() { name[index] = byte }
            let isReady = first.prepare(cipher, mac, vector, EVP_EncryptInit_ex)
            return isReady ? Answer.good : Answer.failed
        }
        let wanted = UnsafeBufferPointer(start: name, count: Self.nameBytes)
        guard let index = keySets.firstIndex(where: { $0.name.elementsEqual(wanted) }) else {
            return Answer.unknown
        }
        guard keySets[index].prepare(cipher, mac, vector, EVP_DecryptInit_ex) else {
            return Answer.failed
        }
        // TLS 1.3 tickets should be used only once (RFC 8446, appendix C.4), so the client gets a
        // new one.
        return Answer.renew
    }
}

extension TicketKeys.KeySet {
    fileprivate typealias Start = (
        OpaquePointer?, OpaquePointer?, OpaquePointer?, UnsafePointer<UInt8>?,
        UnsafePointer<UInt8>?
    ) -> Int32

    fileprivate func prepare(
        _ context: OpaquePointer, _ mac: OpaquePointer, _ vector: UnsafePointer<UInt8>,
        _ start: Start
    ) -> Bool {
        let hasCipher = cipher.withUnsafeBytes { key in
            start(
                context, EVP_aes_256_cbc(), nil,
                key.baseAddress?.assumingMemoryBound(to: UInt8.self), vector)
        }
        let hasMAC = self.mac.withUnsafeBytes { key in
            hokmd_ticket_mac_init(
                mac, key.baseAddress?.assumingMemoryBound(to: UInt8.self), key.count)
        }
        return hasCipher == 1 && hasMAC == 1
    }
}
