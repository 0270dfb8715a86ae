internal import EmbeddedFiles
internal import NIOCore

extension WebFile {
    /// The files of the web client that are embedded in the program, by path. The page has the path
    /// `/`. Its sources are also served one by one, because the page of release 0.1.0 loads them
    /// so. Only that page uses `img/girih.svg`.
    public static let client: [String: WebFile] = {
        var sources = Embedded.webClient
        let page = sources.removeValue(forKey: "/index.html") ?? []
        var files: [String: WebFile] = [:]
        for (path, bytes) in sources {
            files[path] = WebFile(
                contentType: contentType(of: path), body: ByteBuffer(bytes: bytes))
        }
        // Browsers identify an installed app by its manifest, so that URL has no version.
        let manifest = "/manifest.webmanifest"
        files[manifest] = WebFile(
            contentType: contentType(of: manifest),
            body: ByteBuffer(string: addingVersions(to: sources[manifest] ?? [], of: files)))
        do throws(WebSourceError) {
            let template = addingVersions(to: page, of: files)
            files["/"] = WebFile(try WebPage(template: template, sources: sources))
        } catch {
            preconditionFailure("the embedded web client is invalid: \(error)")
        }
        return files
    }()

    private static func contentType(of path: String) -> String {
        switch path.split(separator: ".").last {
        case "css": "text/css; charset=utf-8"
        case "js": "text/javascript; charset=utf-8"
        case "jpg": "image/jpeg"
        case "png": "image/png"
        case "svg": "image/svg+xml"
        case "webmanifest": "application/manifest+json"
        default: "application/octet-stream"
        }
    }

    /// Adds the version to each quoted URL of an image.
    private static func addingVersions(to source: [UInt8], of files: [String: WebFile]) -> String {
        var text = String(decoding: source, as: UTF8.self)
        for (path, file) in files where file.contentType.hasPrefix("image/") {
            text.replace("\(path)\"", with: "\(path)?v=\(file.version)\"")
        }
        return text
    }
}
