/// A reference to a container image: `REPOSITORY[:TAG][@DIGEST]`.
package struct ContainerImage: Equatable, Sendable, CustomStringConvertible {
    private var repository: Substring
    private var tag: Substring?
    private var digest: Substring?

    /// Checks the characters and the parts. The engine checks the rest.
    init?(_ text: String) {
        let parts = text.split(separator: "@", omittingEmptySubsequences: false)
        guard parts.count <= 2,
            text.allSatisfy({
                $0.isASCII && ($0.isLetter || $0.isNumber || "-._/:@[]".contains($0))
            })
        else { return nil }
        let name = parts[0]
        digest = parts.dropFirst().first
        // A colon before a slash belongs to the registry's port.
        if let colon = name.lastIndex(of: ":"), !name[colon...].contains("/") {
            repository = name[..<colon]
            tag = name[colon...].dropFirst()
        } else {
            // Without a tag, the engine would pull every tag of the repository.
            repository = name
            tag = digest == nil ? "latest" : nil
        }
        guard !repository.isEmpty, tag != "", digest?.contains(":") ?? true else { return nil }
    }

    /// The version of hokmd in the image, if the tag has the form `1.2.3`. Tags such as `latest`
    /// and `1.2` move, and a digest overrides the tag.
    package var version: String? {
        guard digest == nil, let tag else { return nil }
        let numbers = tag.split(separator: ".", omittingEmptySubsequences: false)
        let isVersion =
            numbers.count == 3 && numbers.allSatisfy { !$0.isEmpty && $0.allSatisfy(\.isNumber) }
        return isVersion ? String(tag) : nil
    }

    /// The tag with which this image can be launched again; nil if a digest overrides it.
    var effectiveTag: String? { digest == nil ? tag.map(String.init) : nil }

    /// The image with another tag in the same repository.
    func tagged(_ other: String) throws(ProvisionerError) -> ContainerImage {
        if let reason = Self.refusal(ofTag: other) { throw .failed(reason) }
        var image = self
        image.tag = other[...]
        image.digest = nil
        return image
    }

    /// Why a text is not a tag by the OCI distribution specification; nil if it is one.
    static func refusal(ofTag text: String) -> String? {
        let isTag =
            (1...128).contains(text.count) && !text.hasPrefix(".") && !text.hasPrefix("-")
            && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-._".contains($0)) }
        return isTag
            ? nil : "\(text) is not an image's tag, which has letters, digits, '-', '_' and '.'"
    }

    package var description: String {
        "\(repository)\(tag.map { ":\($0)" } ?? "")\(digest.map { "@\($0)" } ?? "")"
    }
}
