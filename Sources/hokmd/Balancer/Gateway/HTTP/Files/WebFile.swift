public import NIOCore

/// A file of the web client that the gateway serves.
public struct WebFile: Sendable {
    let contentType: String
    /// A hash of the content.
    let version: String
    private let body: ByteBuffer
    /// The text that precedes the request's origin and `body`. Only the page has one.
    private var head: String?
    private var compressedBody: GzipTail?
    /// Additions to the content security policy.
    private var directives: [String] = []
    /// The origins whose pages may show this file in a frame.
    private var embedOrigins: [String] = []
    private var pictureOrigins: [String] = []
    /// Whether scripts of all origins may import this file.
    private var isShared = false

    public init(contentType: String, body: ByteBuffer) {
        self.contentType = contentType
        self.body = body
        version = ContentHash(Array(buffer: body)).version
    }

    init(path: String, bytes: [UInt8], directives: [String] = []) {
        self.init(contentType: Self.contentType(of: path), body: ByteBuffer(bytes: bytes))
        self.directives = directives
    }

    init(sharedModule script: String) {
        self.init(path: ".js", bytes: Array(script.utf8))
        compressedBody = GzipTail(Array(script.utf8))
        isShared = true
    }

    init(_ page: WebPage, embedOrigins: [String], pictureOrigins: [String] = []) {
        self.init(contentType: "text/html; charset=utf-8", body: ByteBuffer(string: page.tail))
        head = page.head
        compressedBody = GzipTail(Array(page.tail.utf8))
        directives = page.directives(alsoAllowing: ["'self'"])
        self.embedOrigins = embedOrigins
        self.pictureOrigins = pictureOrigins
    }

    /// Returns the file, or a 304 response if the client already has this version.
    func response(to request: FileRequest) -> HTTPResponse {
        let policy = ([contentSecurityPolicy(request.hosts)] + directives)
            .joined(separator: "; ")
        let start = head.map { $0 + (request.origin?.description ?? "") } ?? ""
        let gzip = request.acceptsGzip ? compressedBody : nil
        // Browsers cache the security policy together with the file, so the entity tag must change
        // with the policy too.
        let entityTag = "\"\(ContentHash("\(version) \(gzip != nil) \(policy) \(start)").version)\""
        // During an upgrade, a URL may name another balancer's version. This content must not stay
        // in a cache under that URL.
        let isImmutable = request.version == version[...]
        var headers = [
            HTTPResponse.Header("ETag", entityTag),
            HTTPResponse.Header(
                "Cache-Control", isImmutable ? "max-age=31536000, immutable" : "no-cache"),
        ]
        if compressedBody != nil { headers.append(HTTPResponse.Header("Vary", "Accept-Encoding")) }
        if isShared { headers.append(HTTPResponse.Header("Access-Control-Allow-Origin", "*")) }
        if request.hasCached(entityTag) { return HTTPResponse(.notModified, headers: headers) }

        headers.append(HTTPResponse.Header("Content-Type", contentType))
        headers.append(HTTPResponse.Header("Content-Security-Policy", policy))
        headers += securityHeaders
        if let gzip {
            headers.append(HTTPResponse.Header("Content-Encoding", "gzip"))
            return HTTPResponse(.ok, headers: headers, body: gzip.stream(after: Array(start.utf8)))
        }
        var content = ByteBuffer(string: start)
        content.writeImmutableBuffer(body)
        return HTTPResponse(.ok, headers: headers, body: content)
    }
}

extension WebFile {
    private static func contentType(of path: String) -> String {
        switch path.split(separator: ".").last {
        case "css": "text/css; charset=utf-8"
        case "js": "text/javascript; charset=utf-8"
        case "ts": "application/typescript; charset=utf-8"
        case "jpg", "jpeg": "image/jpeg"
        case "png": "image/png"
        case "svg": "image/svg+xml"
        case "webp": "image/webp"
        case "webmanifest": "application/manifest+json"
        default: "application/octet-stream"
        }
    }

    /// The page may load files and run scripts only from this server, apart from the pictures of users. Only pages of
    /// `embedOrigins` can show it in a frame.
    private func contentSecurityPolicy(_ hosts: [String]) -> String {
        let ancestors = embedOrigins.isEmpty ? "'none'" : embedOrigins.joined(separator: " ")
        let images = (["'self'", "data:"] + pictureOrigins).joined(separator: " ")
        return
            "default-src 'self'; connect-src \(Self.connectSources(hosts).joined(separator: " ")); "
            + "img-src \(images); object-src 'none'; base-uri 'none'; "
            + "form-action 'none'; frame-ancestors \(ancestors)"
    }

    /// Safari before version 16 does not include WebSockets to the page's own host in `'self'`, so
    /// the policy must name them. A policy cannot name an IPv6 address.
    private static func connectSources(_ hosts: [String]) -> [String] {
        let schemes: [(String, WebOrigin.Scheme)] = [("ws", .http), ("wss", .https)]
        let sockets = hosts.flatMap { host in
            schemes.compactMap { name, scheme -> String? in
                guard let origin = WebOrigin(scheme, authority: host), !origin.host.hasPrefix("[")
                else { return nil }
                return "\(name)://\(origin.authority)"
            }
        }
        return ["'self'"] + sockets
    }

    private var securityHeaders: [HTTPResponse.Header] {
        // Other sites show the images in their previews of a link.
        let readers = isShared || contentType.hasPrefix("image/") ? "cross-origin" : "same-origin"
        return [
            HTTPResponse.Header("Referrer-Policy", "no-referrer"),
            HTTPResponse.Header("Cross-Origin-Opener-Policy", "same-origin"),
            HTTPResponse.Header("Cross-Origin-Resource-Policy", readers),
        ] + (embedOrigins.isEmpty ? [HTTPResponse.Header("X-Frame-Options", "DENY")] : [])
    }
}
