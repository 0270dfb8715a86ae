internal import EmbeddedFiles
internal import JSON
internal import Synchronization

/// The files that the player port serves: the web client and the SDK, adapted to an operator's
/// site.
public final class WebSite: Sendable {
    /// The path below which everything is served, without a slash at the end. It may be empty.
    let basePath: String
    private let embedOrigins: [String]
    private let pictureOrigins: [String]
    private let requiresToken: Bool
    private let files: Mutex<[String: WebFile]>

    private static let manifestPath = "/manifest.webmanifest"
    private static let sdkPath = "/sdk/hokm.js"

    /// - Parameters:
    ///   - embedOrigins: the origins whose pages may show the page in a frame and send it a token;
    ///     `*` allows all.
    ///   - pictureOrigins: those from which the page may load the pictures of users.
    ///   - requiresToken: whether the page tells guests to sign in instead of offering a seat.
    public init(
        basePath: String = "", embedOrigins: [String] = [], pictureOrigins: [String] = [],
        requiresToken: Bool = false
    ) {
        self.pictureOrigins = pictureOrigins
        self.requiresToken = requiresToken
        self.basePath = basePath
        self.embedOrigins = embedOrigins
        files = Mutex([:])
        apply(Brand())
    }

    init(files: [String: WebFile]) {
        basePath = ""
        embedOrigins = []
        pictureOrigins = []
        requiresToken = false
        self.files = Mutex(files)
    }

    /// The files by their paths below `basePath`. The page has the path `/`.
    var all: [String: WebFile] { files.withLock { $0 } }

    /// Builds all files anew. That compresses the page, so it must not run on an event loop.
    public func apply(_ brand: Brand) {
        do throws(WebSourceError) {
            let built = try build(brand)
            files.withLock { $0 = built }
        } catch { preconditionFailure("the embedded web client is invalid: \(error)") }
    }

    private func build(_ brand: Brand) throws(WebSourceError) -> [String: WebFile] {
        var sources = Embedded.webClient
        let page = sources.removeValue(forKey: "/index.html") ?? []
        var files: [String: WebFile] = [:]
        for (path, bytes) in sources where Self.isServedAlone(path) {
            files[path] = WebFile(path: path, bytes: bytes)
        }
        for image in [brand.logo, brand.cardBack] {
            if let image { files[image.path] = image.file }
        }
        files[Self.sdkPath] = WebFile(
            sharedModule: try ScriptLinker.library(Self.sdkPath, sources: sources))
        let manifest = addingURLs(to: sources[Self.manifestPath] ?? [], of: files)
        files[Self.manifestPath] = WebFile(
            path: Self.manifestPath, bytes: branded(manifest: Array(manifest.utf8), brand))
        sources["/css/brand.css"] = Array(brand.style.utf8)
        let template = branded(page: addingURLs(to: page, of: files), brand, files: files)
        files["/"] = WebFile(
            try WebPage(template: template, sources: sources), embedOrigins: embedOrigins,
            pictureOrigins: pictureOrigins)
        return files
    }

    /// The page contains its scripts and styles. The texts are served too, because they list the keys
    /// that a brand can replace.
    private static func isServedAlone(_ path: String) -> Bool {
        if ["/js/en.js", "/js/fa.js"].contains(path) { return true }
        return !["/js/", "/css/", "/outdated.js"].contains(where: path.hasPrefix)
    }

    private func url(_ path: String, _ file: WebFile) -> String {
        "\(basePath)\(path)?v=\(file.version)"
    }

    /// Adds the base path to each quoted URL that browsers request, and the version to the URLs of images. Browsers
    /// identify an installed app by its manifest, so that URL has no version.
    private func addingURLs(to source: [UInt8], of files: [String: WebFile]) -> String {
        var text = String(decoding: source, as: UTF8.self)
        for (path, file) in files where file.contentType.hasPrefix("image/") {
            text.replace("\(path)\"", with: "\(url(path, file))\"")
        }
        for path in ["/", Self.manifestPath] {
            text.replace("\"\(path)\"", with: "\"\(basePath)\(path)\"")
        }
        return text
    }

    private func branded(manifest: [UInt8], _ brand: Brand) -> [UInt8] {
        guard brand != Brand(), var json = try? JSONValue.parse(manifest) else { return manifest }
        if let title = brand.title {
            for key in ["name", "short_name"] { json[key] = .string(title) }
        }
        if let color = brand.table {
            for key in ["background_color", "theme_color"] { json[key] = .string(color.text) }
        }
        if let logo = brand.logo {
            json["icons"] = [["src": .string(url(logo.path, logo.file)), "sizes": "any"]]
        }
        return json.bytes
    }

    private func branded(page: String, _ brand: Brand, files: [String: WebFile]) -> String {
        var page = page
        var settings = brand.settings
        var additions = ""
        if !embedOrigins.isEmpty { settings["origins"] = .array(embedOrigins.map { .string($0) }) }
        if requiresToken { settings["requiresToken"] = true }
        if let back = brand.cardBack { settings["cardBack"] = .string(url(back.path, back.file)) }
        if let logo = brand.logo {
            settings["logo"] = .string(url(logo.path, logo.file))
            for path in ["/icon.svg", "/img/icon-192.png"] {
                guard let icon = files[path] else { continue }
                page.replace(url(path, icon), with: url(logo.path, logo.file))
            }
            page.replace(#" type="image/svg+xml""#, with: "")
        }
        if let color = brand.table { page.replace("#0f4a4c", with: color.text) }
        if let title = brand.title.map(Self.escaped) {
            page.replace("<title>حکم<", with: "<title>\(title)<")
            page.replace(#""حکم · Hokm""#, with: "\"\(title)\"")
        }
        if !brand.style.isEmpty {
            additions += "<link rel=\"stylesheet\" href=\"/css/brand.css\">\n"
        }
        if settings != [:] {
            additions += "<meta name=\"hokm\" content=\"\(Self.escaped(settings.description))\">\n"
        }
        page.replace("</head>", with: additions + "</head>")
        return page
    }

    /// Makes a text safe as the content of an element or of a quoted attribute. It compares
    /// scalars, because `<` with a combining mark is another `Character` but still starts a tag.
    private static func escaped(_ text: String) -> String {
        text.unicodeScalars.map {
            "<>&\"\n\r".unicodeScalars.contains($0) ? "&#\($0.value);" : "\($0)"
        }
        .joined()
    }
}
