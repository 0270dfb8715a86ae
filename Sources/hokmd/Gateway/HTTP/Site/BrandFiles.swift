internal import Glibc
internal import Platform

/// The content of a brand's folder. Only files with these fixed names are read, so no request can
/// reach another one.
public struct BrandFiles: Equatable, Sendable {
    private let folder: String
    private var contents: [String: [UInt8]] = [:]

    private static let settingsName = "brand.json"
    private static let imageNames = ["logo", "card-back"]
    /// Each visitor downloads the images, and each response is a copy in memory.
    private static let fileBytesMax = 512 << 10

    /// The names of the files that were found.
    public var names: [String] { contents.keys.sorted() }

    /// Reads the folder, which blocks.
    public init(folder: String) throws(BrandError) {
        self.folder = folder
        let present: [String]
        do { present = try Folder.names(in: folder) } catch {
            throw BrandError("\(folder): \(error)")
        }
        let wanted = [Self.settingsName] + Self.imageNames.flatMap(Self.fileNames)
        for name in wanted where present.contains(name) { contents[name] = try read(name) }
    }

    public func brand() throws(BrandError) -> Brand {
        var brand = Brand()
        if let json = contents[Self.settingsName] {
            do { brand = try Brand(json: json) } catch {
                throw fault(Self.settingsName, error.description)
            }
        }
        brand.logo = try image(Self.imageNames[0])
        brand.cardBack = try image(Self.imageNames[1])
        return brand
    }

    private static func fileNames(of image: String) -> [String] {
        ["svg", "png", "jpg"].map { "\(image).\($0)" }
    }

    /// Links within the folder are allowed, because a Kubernetes volume consists of them.
    private func read(_ name: String) throws(BrandError) -> [UInt8] {
        guard let root = Self.resolved(folder), let path = Self.resolved("\(folder)/\(name)") else {
            throw fault(name, "\(SystemError.last)")
        }
        guard path.utf8.starts(with: "\(root)/".utf8) else {
            throw fault(name, "it links to a file outside the folder")
        }
        let bytes: [UInt8]
        do throws(SystemError) {
            // A named pipe must not block the caller.
            let file = try File(path, .readOnly, [.nonBlocking, .noFollow])
            defer { file.close() }
            bytes = try file.read(bytesMax: Self.fileBytesMax + 1)
        } catch { throw fault(name, error.description) }
        guard bytes.count <= Self.fileBytesMax else {
            throw fault(name, "it is larger than \(Self.fileBytesMax >> 10) KiB")
        }
        return bytes
    }

    private static func resolved(_ path: String) -> String? {
        guard let text = realpath(path, nil) else { return nil }
        defer { free(text) }
        return String(cString: text)
    }

    private func image(_ image: String) throws(BrandError) -> BrandImage? {
        let found = Self.fileNames(of: image).filter { contents[$0] != nil }
        guard let name = found.first, let bytes = contents[name] else { return nil }
        guard found.count == 1 else { throw fault(name, "\(found[1]) exists too; remove one") }
        let isValid =
            switch name.suffix(3) {
            case "png": bytes.starts(with: [0x89] + "PNG".utf8)
            case "jpg": bytes.starts(with: [0xFF, 0xD8])
            default: bytes.firstRange(of: Array("<svg".utf8)) != nil
            }
        guard isValid else { throw fault(name, "it is not an image of this format") }
        return BrandImage(path: "/brand/\(name)", bytes: bytes)
    }

    private func fault(_ name: String, _ reason: String) -> BrandError {
        BrandError("\(folder)/\(name): \(reason)")
    }
}

/// A picture of a brand.
struct BrandImage: Equatable, Sendable {
    /// Where the picture is served, below the base path.
    let path: String
    let bytes: [UInt8]

    /// An SVG file can contain scripts, which would run if a browser opened it as a document.
    var file: WebFile {
        WebFile(
            path: path, bytes: bytes,
            directives: ["sandbox", "script-src 'none'", "style-src 'unsafe-inline'"])
    }
}
