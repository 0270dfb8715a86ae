internal import Gossip

/// The limits of the admin port.
package enum AdminLimits {
    /// Simultaneous connections: a hundred browsers with up to six each, and scrapers and commands.
    package static let connectionsMax = 768
    /// Bytes of a request's header fields. A browser also sends the cookies of the parent domain.
    package static let headBytesMax = 32 << 10
    /// Bytes of a request's body. The longest is a key or an announcement, with JSON escapes.
    package static let bodyBytesMax = 16 << 10
    /// How long a request may take to answer. After that, the server responds with 504.
    package static let answerTimeMax = Duration.seconds(30)
    /// How long a request may take to arrive, from its first byte or from the start of a new
    /// connection. It includes the TLS handshake.
    package static let requestTimeMax = Duration.seconds(10)
    /// How long a client may take to read a response: the largest at about 500 kbit/s.
    package static let sendTimeMax = Duration.seconds(30)
    /// How long a connection may be idle. Scrapers send a request every 15 to 60 seconds.
    package static let idleTimeMax = Duration.seconds(75)
    /// Rooms in one response: 2 MB at 200 bytes each.
    package static let roomsMax = 10_000
    /// Bytes of an announcement, which gossip carries: 256 Persian letters.
    package static let announcementBytesMax = GossipLimits.announcementBytesMax
    /// Bytes of the token in a token file.
    package static let tokenBytes = 16...512
    /// Bytes of a token file: several hundred operators.
    package static let tokenFileBytesMax = 64 << 10
    /// Bytes of an operator's name.
    package static let nameBytesMax = 64
    /// Bytes of a parameter that is forwarded to another node: a time, or the name of a policy.
    package static let parameterBytesMax = 200
    /// The longest name of a version. A container image's tag has the same limit.
    package static let versionBytesMax = 128
}
