internal import EmbeddedFiles
internal import Gateway

/// The HTML dashboard. Its style sheets and modules are joined into the page, so that it loads
/// with one request and two hashes cover all of its code.
enum Dashboard {
    static let response: AdminResponse = {
        let files = Embedded.dashboard.mapValues { String(decoding: $0, as: UTF8.self) }
        // Later rules override earlier ones, so the names of the style sheets begin with a number.
        let style = files.filter { $0.key.hasSuffix(".css") }.sorted { $0.key < $1.key }
            .map(\.value).joined()
        var joined: Set<String> = []
        let script = code(of: "/js/main.js", in: files, joined: &joined).joined(separator: "\n")
        let page = lines(files["/dashboard.html"]).map { line in
            switch line {
            case "<style></style>": "<style>\(style)</style>"
            case "<script type=\"module\"></script>": "<script type=\"module\">\(script)</script>"
            default: String(line)
            }
        }
        // The page may run only its own script, may not parse strings as markup, and may connect
        // only to this port. No other page may embed it in a frame.
        let policy = [
            "default-src 'none'", "style-src \(ContentHash(style).policySource)",
            "script-src \(ContentHash(script).policySource)", "require-trusted-types-for 'script'",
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

    /// The lines of a module, after those of the modules that it imports and that are not in
    /// `joined` yet. All modules share one scope, so the imports, one line each, are dropped.
    private static func code(
        of path: String, in files: [String: String], joined: inout Set<String>
    ) -> [Substring] {
        guard joined.insert(path).inserted else { return [] }
        let source = lines(files[path])
        let imported = source.filter { $0.hasPrefix("import ") }.flatMap { line in
            let module = ScriptLinker.resolve(line.split(separator: "\"")[1], from: path)
            return code(of: module, in: files, joined: &joined)
        }
        return imported + source.filter { !$0.hasPrefix("import ") }
    }

    private static func lines(_ file: String?) -> [Substring] {
        guard let file else { preconditionFailure("the dashboard names a file that it lacks") }
        return file.utf8.split(separator: UInt8(ascii: "\n")).map(Substring.init)
    }
}
