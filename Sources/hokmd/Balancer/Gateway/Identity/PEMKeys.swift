internal import COpenSSL
internal import Core
internal import JSON

/// Translates the public keys and certificates of a PEM file (RFC 7468) into a JWKS.
enum PEMKeys {
    typealias Invalid = VerificationKeys.Invalid

    /// - Returns: nil if the text has no PEM block.
    static func keySet(_ text: [UInt8]) throws(Invalid) -> JSONValue? {
        guard text.first(where: { $0 > 0x20 }) != UInt8(ascii: "{") else { return nil }
        let blocks = String(decoding: text, as: UTF8.self).split(
            separator: "-----BEGIN ", omittingEmptySubsequences: false
        ).dropFirst()
        var keys: [JSONValue] = []
        for (number, block) in zip(1..., blocks) {
            let parts = block.split(separator: "-----", omittingEmptySubsequences: false)
            guard !parts[0].hasSuffix("PRIVATE KEY") else {
                throw Invalid(
                    reason:
                        "block \(number) is a private key; openssl pkey -pubout writes its public key"
                )
            }
            guard parts.count > 2,
                let der = Base64.decodeAnyForm(String(parts[1].filter { !$0.isWhitespace })),
                let key = jwk(of: der, label: parts[0])
            else { throw Invalid(reason: "block \(number) is no public key or certificate") }
            keys.append(key)
        }
        return keys.isEmpty ? .none : ["keys": .array(keys)]
    }

    static func jwk(of der: [UInt8], label: Substring) -> JSONValue? {
        defer { ERR_clear_error() }
        let key: OpaquePointer? = der.withUnsafeBufferPointer { der in
            var start = der.baseAddress
            switch label {
            case "PUBLIC KEY": return d2i_PUBKEY(nil, &start, der.count)
            case "RSA PUBLIC KEY": return d2i_PublicKey(EVP_PKEY_RSA, nil, &start, der.count)
            case "CERTIFICATE":
                let certificate = d2i_X509(nil, &start, der.count)
                defer { X509_free(certificate) }
                return certificate.flatMap { X509_get_pubkey($0) }
            default: return nil
            }
        }
        guard let key else { return .none }
        defer { EVP_PKEY_free(key) }
        func number(_ name: String) -> JSONValue {
            var value: OpaquePointer?
            defer { BN_free(value) }
            guard EVP_PKEY_get_bn_param(key, name, &value) == 1 else { return .null }
            var bytes = [UInt8](repeating: 0, count: Int(BN_num_bits(value) + 7) / 8)
            BN_bn2bin(value, &bytes)
            return .string(Base64URL.encode(bytes))
        }
        if EVP_PKEY_is_a(key, "RSA") == 1 {
            return ["kty": "RSA", "n": number("n"), "e": number("e")]
        }
        if EVP_PKEY_is_a(key, "EC") == 1, EVP_PKEY_get_bits(key) == 256 {
            return ["kty": "EC", "crv": "P-256", "x": number("qx"), "y": number("qy")]
        }
        var bytes = [UInt8](repeating: 0, count: 32)
        var count = 32
        guard EVP_PKEY_is_a(key, "ED25519") == 1,
            EVP_PKEY_get_raw_public_key(key, &bytes, &count) == 1
        else {
            return ["kty": "other"]
        }
        return ["kty": "OKP", "crv": "Ed25519", "x": .string(Base64URL.encode(bytes))]
    }
}
