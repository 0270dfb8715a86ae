internal import JSON
internal import PlayerProtocol

/// Reads the claims `picture`, `label` and `muted` of a token.
///
/// A picture or a label that can't be shown is left out, since it must keep no user from a match. Identity providers
/// also set `picture`, and no other player gets that URL unless the operator allows its origin.
enum TraitClaims {
    /// - Parameter pictureOrigins: as browsers write them, or `*`.
    static func read(_ claims: SiteField, pictureOrigins: [String]) throws(SiteField.Fault)
        -> UserTraits
    {
        var traits = UserTraits()
        traits.isMuted = try claims["muted"].flag() ?? false
        traits.label = try? claims["label"].line(lengthMax: UserTraits.labelLengthMax)
        traits.picture = claims["picture"].value.string.flatMap { url in
            guard url.utf8.count <= UserTraits.pictureBytesMax, let origin = origin(of: url),
                pictureOrigins.contains("*") || pictureOrigins.contains(origin)
            else { return nil }
            return url
        }
        return traits
    }

    private static func origin(of url: String) -> String? {
        let start = url.split(separator: "/", maxSplits: 3, omittingEmptySubsequences: false)
        return WebOrigin(start.prefix(3).joined(separator: "/"))?.description
    }
}
