public import Core
internal import Game

/// A user of a game site, as the site's signed token describes him.
public struct SignedUser: Hashable, Sendable {
    /// The token's `sub`. It is not empty.
    public var id: String
    /// `quick` seats only users of the same pool together.
    public var pool: String?
    /// `quick` seats two users of the same party as partners.
    public var party: String?
    /// `quick` prefers users whose ratings are close.
    public var rating: Int?

    /// Sessions and frames have room for a user, so the rarer fields are stored elsewhere.
    private indirect enum Box: Hashable { case fields(Rare) }
    private struct Rare: Hashable {
        var issuedAt: UInt64?
        var poolSettings = PoolSettings()
        var avoided: [UInt64] = []
        var entry: PoolEntry?
        var traits = UserTraits()
    }

    /// The end of the binary form, which release 0.6.0 can't read.
    private struct Tagged: TaggedStruct {
        var terms: SiteTerms?
        var traits = UserTraits()

        static let fields: [WireField<Self>] = [
            .init(1, \.terms, bytesMax: 1_024), .init(2, \.traits, bytesMax: 1_024),
        ]
    }

    private var tagged: Tagged {
        let terms = poolSettings.terms
        return Tagged(terms: terms == terms.untagged ? nil : terms, traits: traits)
    }

    private var box: Box?
    private var rare: Rare {
        get { if case .fields(let rare) = box { rare } else { Rare() } }
        set { box = newValue == Rare() ? nil : .fields(newValue) }
    }

    /// The token's `iat`, in seconds since 1970.
    package var issuedAt: UInt64? {
        get { rare.issuedAt }
        set { rare.issuedAt = newValue }
    }

    package var poolSettings: PoolSettings {
        get { rare.poolSettings }
        set { rare.poolSettings = newValue }
    }

    package var entry: PoolEntry? {
        get { rare.entry }
        set { rare.entry = newValue }
    }

    package var traits: UserTraits {
        get { rare.traits }
        set { rare.traits = newValue }
    }

    /// The user as a server of release 0.6.0 can read it.
    package var untagged: SignedUser {
        var user = self
        user.poolSettings.terms = poolSettings.terms.untagged
        user.traits = UserTraits()
        return user
    }

    /// The digests of the users whom `quick` keeps from this user's table. Rooms don't need them, so
    /// `encode(into:)` leaves them to `encodeAvoided(into:)`.
    package var avoided: [UInt64] {
        get { rare.avoided }
        set { rare.avoided = newValue }
    }

    /// The most `avoided` users. So many UUIDs take two thirds of the largest token.
    package static let avoidedMax = 100

    /// The longest `id`, `pool` and `party`, in bytes.
    public static let textBytesMax = 128

    /// Creates a user without checking the fields.
    public init(id: String, pool: String? = nil, party: String? = nil, rating: Int? = nil) {
        self.id = id
        self.pool = pool
        self.party = party
        self.rating = rating
    }

    /// Whether the site stated with whom `quick` should seat the user.
    public var hasPreferences: Bool { pool != nil || party != nil || rating != nil }

    /// Writes the user in the binary form that nodes exchange.
    public func encode(into writer: inout WireWriter) {
        let hasSettings = poolSettings != PoolSettings()
        let hasTerms = poolSettings.terms.untagged != SiteTerms()
        let tagged = tagged
        writer.flags([
            pool != nil, party != nil, rating != nil, issuedAt != nil, hasSettings, hasTerms,
            entry != nil, tagged != Tagged(),
        ])
        writer.text(id)
        if let pool { writer.text(pool) }
        if let party { writer.text(party) }
        if let rating { writer.fixed(Int64(rating)) }
        if let issuedAt { writer.varint(issuedAt) }
        if hasSettings { poolSettings.encode(into: &writer) }
        if hasTerms { poolSettings.terms.writeUntagged(to: &writer) }
        entry?.encode(into: &writer)
        if tagged != Tagged() { tagged.write(to: &writer) }
    }

    /// Reads what ``encode(into:)`` wrote.
    public init(from reader: inout WireReader) throws(WireError) {
        let flags = try reader.flags(count: 8)
        id = try reader.text(maxBytes: Self.textBytesMax)
        guard !id.isEmpty else { throw .badValue }
        if flags[0] { pool = try reader.text(maxBytes: Self.textBytesMax) }
        if flags[1] { party = try reader.text(maxBytes: Self.textBytesMax) }
        if flags[2] { rating = Int(try reader.fixed(Int64.self)) }
        if flags[3] { issuedAt = UInt64(try reader.count(max: .max >> 1)) }
        if flags[4] { poolSettings = try PoolSettings(from: &reader) }
        if flags[5] { poolSettings.terms = try SiteTerms(untagged: &reader) }
        if flags[6] { entry = try PoolEntry(from: &reader) }
        guard flags[5] == (poolSettings.terms != SiteTerms()) else { throw .badValue }
        if flags[7] {
            let tagged = try Tagged(from: &reader)
            poolSettings.terms = tagged.terms ?? poolSettings.terms
            traits = tagged.traits
        } else if flags[4] != (poolSettings != PoolSettings()) {
            throw .badValue
        }
    }

    package func encodeAvoided(into writer: inout WireWriter) {
        writer.count(avoided.count)
        for digest in avoided { writer.fixed(digest) }
    }

    package mutating func readAvoided(from reader: inout WireReader) throws(WireError) {
        var digests: [UInt64] = []
        for _ in 0..<(try reader.count(max: Self.avoidedMax)) { digests.append(try reader.fixed()) }
        avoided = digests
    }
}
