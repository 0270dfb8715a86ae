/// The names of versions on ECS. Only a rollout replaces standalone tasks, so an image that is named
/// by its digest needs a version too. That is `sha256-HEX`, because a version has no colon.
extension ContainerImage {
    private static let digestPrefix = "sha256-"
    private static let digestDigits = 64

    var tagOrDigest: String {
        effectiveTag
            ?? String(description.drop { $0 != "@" }.dropFirst().map { $0 == ":" ? "-" : $0 })
    }

    /// The image of this version in the same repository.
    func with(tagOrDigest version: String) throws(ProvisionerError) -> ContainerImage {
        guard version != tagOrDigest else { return self }
        let image = try tagged(version)
        let digits = version.dropFirst(Self.digestPrefix.count)
        guard version.hasPrefix(Self.digestPrefix), digits.count == Self.digestDigits,
            digits.allSatisfy(\.isHexDigit)
        else { return image }
        let repository = image.description.dropLast(":\(version)".count)
        return ContainerImage("\(repository)@sha256:\(digits)") ?? image
    }
}
