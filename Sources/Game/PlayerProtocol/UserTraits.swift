package import Core

/// What a site's token states about its user at a table, beside the name.
package struct UserTraits: Hashable, TaggedStruct {
    /// The URL of a picture, at an origin that the operator allows.
    package var picture: String?
    /// A short text below the name, such as a rating.
    package var label: String?
    package var isMuted = false

    package static let fields: [WireField<Self>] = [
        .init(1, \.picture, bytesMax: pictureBytesMax + 3), .init(2, \.label, bytesMax: 128),
        .init(3, \.isMuted),
    ]

    /// The room's record has it, and goes to the successor with every move.
    package static let pictureBytesMax = 512
    package static let labelLengthMax = 12

    package init() {}

    /// Nil if the table has nothing to show.
    package var badge: Badge? {
        picture == nil && label == nil ? nil : Badge(picture: picture, label: label)
    }
}

/// An entry of `badges` in the frame `people`.
package struct Badge: Equatable, Encodable, Sendable {
    let picture: String?
    let label: String?
}
