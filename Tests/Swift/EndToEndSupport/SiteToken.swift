import CSodium

/// Signs tokens as a game site would, with HS256.
enum SiteToken {
    private static let secret = [UInt8](repeating: 5, count: 32)

    /// The content of the keys file.
    static let keys = #"{"keys":[{"kty":"oct","k":"\#(base64URL(secret))"}]}"#

    /// - Parameter claims: further members of the JSON object.
    static func of(_ user: String, _ claims: String..., expires: Int = 9_000_000_000)
        -> String
    {
        let members = [#""sub":"\#(user)""#, #""exp":\#(expires)"#] + claims
        let signed = [#"{"alg":"HS256"}"#, "{\(members.joined(separator: ","))}"]
            .map { base64URL(Array($0.utf8)) }.joined(separator: ".")
        var signature = [UInt8](repeating: 0, count: 32)
        crypto_auth_hmacsha256(&signature, Array(signed.utf8), UInt64(signed.utf8.count), secret)
        return "\(signed).\(base64URL(signature))"
    }

    private static func base64URL(_ bytes: [UInt8]) -> String {
        var text = [CChar](repeating: 0, count: bytes.count * 2 + 4)
        sodium_bin2base64(
            &text, text.count, bytes, bytes.count, sodium_base64_VARIANT_URLSAFE_NO_PADDING)
        return String(decoding: text.prefix { $0 != 0 }.map { UInt8($0) }, as: UTF8.self)
    }
}
