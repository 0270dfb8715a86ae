internal import CWebClient
internal import NIOCore

extension WebFile {
    /// The files of the web client that are embedded in the program, by path. The page has the path
    /// `/`. Its sources are also served one by one, as release 0.1.0 did.
    public static let client: [String: WebFile] = {
        var sources: [String: [UInt8]] = [:]
        var files: [String: WebFile] = [:]
        var index = 0
        while let file = web_client_file(index)?.pointee {
            let path = String(cString: file.path)
            let bytes = Array(UnsafeBufferPointer(start: file.bytes, count: file.length))
            sources[path] = bytes
            files[path] = WebFile(
                contentType: String(cString: file.content_type), body: ByteBuffer(bytes: bytes))
            index += 1
        }
        // Browsers identify an installed app by its manifest, so that URL has no version.
        let manifest = "/manifest.webmanifest"
        files[manifest] = WebFile(
            contentType: "application/manifest+json",
            body: ByteBuffer(string: addingVersions(to: sources[manifest] ?? [], of: files)))
        do throws(WebSourceError) {
            let template = addingVersions(to: sources["/"] ?? [], of: files)
            files["/"] = WebFile(try WebPage(template: template, sources: sources))
        } catch {
            preconditionFailure("the embedded web client is invalid: \(error)")
        }
        return files
    }()

    /// Adds the version to each quoted URL of an image.
    private static func addingVersions(to source: [UInt8], of files: [String: WebFile]) -> String {
        var text = String(decoding: source, as: UTF8.self)
        for (path, file) in files where file.contentType.hasPrefix("image/") {
            text.replace("\(path)\"", with: "\(path)?v=\(file.version)\"")
        }
        return text
    }
}
