/// A reference to a container image: `REPOSITORY[:TAG][@DIGEST]`.
struct DockerImage: Equatable, Sendable, CustomStringConvertible {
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
            (repository, tag) = (name[..<colon], name[colon...].dropFirst())
        } else {
            // Without a tag, the engine would pull every tag of the repository.
            (repository, tag) = (name, digest == nil ? "latest" : nil)
        }
        guard !repository.isEmpty, tag != "", digest?.contains(":") ?? true else { return nil }
    }

    /// The version of hokmd in the image, if the tag has the form `1.2.3`. Tags such as `latest`
    /// and `1.2` move, and a digest overrides the tag.
    var version: String? {
        guard digest == nil, let tag else { return nil }
        let numbers = tag.split(separator: ".", omittingEmptySubsequences: false)
        let isVersion =
            numbers.count == 3 && numbers.allSatisfy { !$0.isEmpty && $0.allSatisfy(\.isNumber) }
        return isVersion ? String(tag) : nil
    }

    /// The image of another version; nil unless this repository's tags are versions.
    func withVersion(_ other: String) -> DockerImage? {
        guard version != nil, let image = DockerImage("\(repository):\(other)"),
            image.version == other
        else { return nil }
        return image
    }

    var description: String {
        "\(repository)\(tag.map { ":\($0)" } ?? "")\(digest.map { "@\($0)" } ?? "")"
    }
}
