internal import EmbeddedFiles
internal import Gateway
internal import NIOCore
internal import NIOHTTP1

/// The responses with the dashboard's page. Each is built when it is first requested.
enum Dashboard {
    /// The page may run only its own script, may not parse strings as markup, and may connect
    /// only to this port. No other page may embed it in a frame.
    private static let restrictions = [
        "default-src 'none'", "require-trusted-types-for 'script'", "trusted-types 'none'",
        "connect-src 'self'", "img-src data:", "base-uri 'none'", "form-action 'none'",
        "frame-ancestors 'none'",
    ]

    static let plain: AdminResponse = {
        let sources = Embedded.dashboard
        let template = String(decoding: sources["/dashboard.html"] ?? [], as: UTF8.self)
        do throws(WebSourceError) {
            let page = try WebPage(template: template, sources: sources)
            let policy = (restrictions + page.directives()).joined(separator: "; ")
            return AdminResponse(
                200, contentType: "text/html; charset=utf-8", body: Array(page.tail.utf8),
                headers: [
                    "Content-Security-Policy": policy, "Referrer-Policy": "no-referrer",
                    "X-Frame-Options": "DENY", "Vary": "Accept-Encoding",
                ])
        } catch { preconditionFailure("the embedded dashboard is invalid: \(error)") }
    }()

    static let compressed: AdminResponse = {
        guard let gzip = GzipTail(plain.body) else { return plain }
        var response = plain
        response.body = Array(buffer: gzip.stream(after: []))
        response.headers.add(name: "Content-Encoding", value: "gzip")
        return response
    }()
}
