internal import CDashboard
internal import CSodium

/// The HTML dashboard. Its style sheets and modules are joined into the page, so that it loads
/// with one request and two hashes cover all of its code.
enum Dashboard {
    static let response: AdminResponse = {
        let style = String(cString: dashboard_styles())
        // The joined modules share one scope, so their imports, one line each, are dropped.
        let script = lines(dashboard_modules()).filter { !$0.hasPrefix("import ") }
            .joined(separator: "\n")
        let page = lines(dashboard_page()).map { line in
            switch line {
            case "<style></style>": "<style>\(style)</style>"
            case "<script type=\"module\"></script>": "<script type=\"module\">\(script)</script>"
            default: String(line)
            }
        }
        // The page may run only its own script, may not parse strings as markup, and may connect
        // only to this port. No other page may embed it in a frame.
        let policy = [
            "default-src 'none'", "style-src \(hashSource(style))",
            "script-src \(hashSource(script))", "require-trusted-types-for 'script'",
            "trusted-types 'none'", "connect-src 'self'", "img-src data:", "base-uri 'none'",
            "form-action 'none'", "frame-ancestors 'none'",
        ]
        return AdminResponse(
            200, contentType: "text/html; charset=utf-8",
            body: Array(page.joined(separator: "\n").utf8),
            headers: [
                AdminResponse.Header("Content-Security-Policy", policy.joined(separator: "; ")),
                AdminResponse.Header("Referrer-Policy", "no-referrer"),
                AdminResponse.Header("X-Frame-Options", "DENY"),
            ])
    }()

    private static func lines(_ text: UnsafePointer<UInt8>) -> [Substring] {
        String(cString: text).utf8.split(separator: UInt8(ascii: "\n")).map(Substring.init)
    }

    /// The `hash-source` of Content Security Policy that allows an element with this content.
    private static func hashSource(_ content: String) -> String {
        var digest = [UInt8](repeating: 0, count: crypto_hash_sha256_bytes())
        crypto_hash_sha256(&digest, Array(content.utf8), UInt64(content.utf8.count))
        let variant = sodium_base64_VARIANT_ORIGINAL
        var text = [CChar](repeating: 0, count: sodium_base64_encoded_len(digest.count, variant))
        sodium_bin2base64(&text, text.count, digest, digest.count, variant)
        return "'sha256-\(String(decoding: text.dropLast().map { UInt8($0) }, as: UTF8.self))'"
    }
}
