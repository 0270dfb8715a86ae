internal import COpenSSL
internal import CSodium

/// The `alg` of a token (RFC 7518 section 3.1, RFC 8037).
enum SignatureAlgorithm: String {
    case hs256 = "HS256"
    case hs512 = "HS512"
    case edDSA = "EdDSA"
    case es256 = "ES256"
    case rs256 = "RS256"
    case ps256 = "PS256"

    /// `Ed25519` is the newer name of EdDSA with that curve (RFC 9864).
    init?(name: String) { self.init(rawValue: name == "Ed25519" ? "EdDSA" : name) }

    /// The algorithms for a type of key, the most usual one first.
    static func all(keyType: String, curve: String?) -> [Self] {
        switch (keyType, curve) {
        case ("oct", _): [.hs256, .hs512]
        case ("OKP", "Ed25519"): [.edDSA]
        case ("EC", "P-256"): [.es256]
        case ("RSA", _): [.rs256, .ps256]
        default: []
        }
    }
}

/// One key, which verifies signatures of one algorithm. Any thread may use it: nothing changes it
/// after `init`, and OpenSSL allows concurrent reads of a key.
final class VerificationKey: @unchecked Sendable {
    typealias Invalid = VerificationKeys.Invalid

    let algorithm: SignatureAlgorithm
    /// The secret of an HMAC, or the public key of EdDSA.
    private var bytes: [UInt8] = []
    /// The `EVP_PKEY` of the other algorithms.
    private var publicKey: OpaquePointer?

    /// RFC 7518, section 3.2. HS512 needs twice as many.
    static let secretBytesMin = 32
    /// The minimum is from RFC 7518, section 3.3. The maximum limits the time for a forged token.
    static let modulusBits = 2_048...8_192

    /// - Parameter member: returns the decoded value of a member of the JWK.
    init(_ algorithm: SignatureAlgorithm, member: (String) throws(Invalid) -> [UInt8])
        throws(Invalid)
    {
        self.algorithm = algorithm
        switch algorithm {
        case .hs256, .hs512:
            bytes = try member("k")
            let least = Self.secretBytesMin * (algorithm == .hs256 ? 1 : 2)
            guard bytes.count >= least else {
                throw Invalid(
                    reason:
                        "the secret has \(bytes.count) bytes, and \(algorithm.rawValue) needs at least \(least)"
                )
            }
        case .edDSA:
            bytes = try member("x")
            guard bytes.count == 32, crypto_core_ed25519_is_valid_point(bytes) == 1 else {
                throw Invalid(reason: "x is no public key of Ed25519")
            }
        case .es256: publicKey = try Self.curveKey(x: try member("x"), y: try member("y"))
        case .rs256, .ps256: publicKey = try Self.rsaKey(n: try member("n"), e: try member("e"))
        }
    }

    deinit {
        sodium_memzero(&bytes, bytes.count)
        EVP_PKEY_free(publicKey)
    }

    func accepts(_ signature: [UInt8], of message: [UInt8]) -> Bool {
        switch algorithm {
        case .hs256:
            var state = crypto_auth_hmacsha256_state()
            var expected = [UInt8](repeating: 0, count: 32)
            crypto_auth_hmacsha256_init(&state, bytes, bytes.count)
            crypto_auth_hmacsha256_update(&state, message, UInt64(message.count))
            crypto_auth_hmacsha256_final(&state, &expected)
            sodium_memzero(&state, MemoryLayout.size(ofValue: state))
            return signature.count == 32 && crypto_verify_32(expected, signature) == 0
        case .hs512:
            var state = crypto_auth_hmacsha512_state()
            var expected = [UInt8](repeating: 0, count: 64)
            crypto_auth_hmacsha512_init(&state, bytes, bytes.count)
            crypto_auth_hmacsha512_update(&state, message, UInt64(message.count))
            crypto_auth_hmacsha512_final(&state, &expected)
            sodium_memzero(&state, MemoryLayout.size(ofValue: state))
            return signature.count == 64 && crypto_verify_64(expected, signature) == 0
        case .edDSA:
            return signature.count == 64
                && crypto_sign_verify_detached(signature, message, UInt64(message.count), bytes)
                    == 0
        case .es256:
            // A token has the two numbers side by side, and OpenSSL reads them as DER.
            return signature.count == 64
                && libcryptoAccepts(DER.integers(signature[..<32], signature[32...]), of: message)
        case .rs256, .ps256: return libcryptoAccepts(signature, of: message)
        }
    }

    private func libcryptoAccepts(_ signature: [UInt8], of message: [UInt8]) -> Bool {
        guard let context = EVP_MD_CTX_new() else { return false }
        defer {
            EVP_MD_CTX_free(context)
            // The TLS connections of this thread share its queue of errors.
            ERR_clear_error()
        }
        var operation: OpaquePointer?
        // The salt of PS256 is as long as its hash (RFC 7518, section 3.5).
        return EVP_DigestVerifyInit_ex(context, &operation, "SHA256", nil, nil, publicKey, nil) == 1
            && (algorithm != .ps256
                || EVP_PKEY_CTX_set_rsa_padding(operation, RSA_PKCS1_PSS_PADDING) == 1
                    && EVP_PKEY_CTX_set_rsa_pss_saltlen(operation, 32) == 1)
            && EVP_DigestVerify(context, signature, signature.count, message, message.count) == 1
    }

    private static func curveKey(x: [UInt8], y: [UInt8]) throws(Invalid) -> OpaquePointer {
        // Some libraries omit leading zeros, and some add one for the sign.
        let point = [x, y].flatMap { number in
            let digits = number.drop { $0 == 0 }
            return repeatElement(0, count: max(0, 32 - digits.count)) + Array(digits)
        }
        guard let key = decode(DER.p256, key: [4] + point) else {
            throw Invalid(reason: "x and y are no point of P-256")
        }
        return key
    }

    private static func rsaKey(n: [UInt8], e: [UInt8]) throws(Invalid) -> OpaquePointer {
        let n = n.drop { $0 == 0 }
        let e = e.drop { $0 == 0 }
        let bits = n.count * 8 - (n.first?.leadingZeroBitCount ?? 0)
        guard modulusBits.contains(bits) else {
            throw Invalid(
                reason: "n has \(bits) bits, and RS256 needs \(modulusBits.lowerBound) to "
                    + "\(modulusBits.upperBound)")
        }
        // With the exponent 1, every message is its own signature.
        guard e.count <= 4, e != [1], [n, e].allSatisfy({ ($0.last ?? 0) & 1 == 1 }),
            let key = decode(DER.rsa, key: DER.integers(n, e))
        else { throw Invalid(reason: "n and e are no public key of RSA") }
        return key
    }

    /// Lets OpenSSL read a `SubjectPublicKeyInfo` (RFC 5280, section 4.1).
    private static func decode(_ algorithm: [UInt8], key: [UInt8]) -> OpaquePointer? {
        defer { ERR_clear_error() }
        let info = DER.element(0x30, DER.element(0x30, algorithm) + DER.element(0x03, [0] + key))
        return info.withUnsafeBufferPointer { info in
            var start = info.baseAddress
            return d2i_PUBKEY(nil, &start, info.count)
        }
    }
}

/// Writes the few ASN.1 values (X.690) in which OpenSSL takes keys and signatures.
private enum DER {
    /// The object identifiers `id-ecPublicKey` and `secp256r1` (RFC 5480).
    static let p256 =
        element(0x06, [0x2A, 0x86, 0x48, 0xCE, 0x3D, 2, 1])
        + element(0x06, [0x2A, 0x86, 0x48, 0xCE, 0x3D, 3, 1, 7])
    /// The object identifier `rsaEncryption`, and NULL (RFC 3279).
    static let rsa = element(0x06, [0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 1, 1, 1]) + [0x05, 0]

    static func element(_ tag: UInt8, _ content: [UInt8]) -> [UInt8] {
        let size = withUnsafeBytes(of: content.count.bigEndian) { Array($0.drop { $0 == 0 }) }
        let length =
            content.count < 0x80 ? [UInt8(content.count)] : [0x80 | UInt8(size.count)] + size
        return [tag] + length + content
    }

    /// A sequence of unsigned big-endian integers.
    static func integers(_ numbers: ArraySlice<UInt8>...) -> [UInt8] {
        let encoded = numbers.flatMap { number in
            let digits = Array(number.drop { $0 == 0 })
            return element(0x02, (digits.first ?? 0x80) < 0x80 ? digits : [0] + digits)
        }
        return element(0x30, encoded)
    }
}
