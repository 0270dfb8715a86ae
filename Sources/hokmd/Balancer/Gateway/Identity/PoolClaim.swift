internal import Game
internal import JSON
internal import PlayerProtocol
internal import RoomMessages

/// Reads the claim `hokm` of a token, which sends its user's `quick` to the matchmaker.
enum PoolClaim {
    private static let names =
        ["pool", "entry", "party", "rating", "avoid", "max_rating_difference", "bots"]
        + SiteField.sharedNames
    /// Keeps sums and differences of ratings far from an overflow.
    private static let ratingMax = 1_000_000

    /// - Parameter secondsLeft: until the token is no longer accepted.
    static func read(_ hokm: SiteField, into user: inout SignedUser, secondsLeft: Int)
        throws(SiteField.Fault)
    {
        try hokm.allow(names)
        func group(_ name: String) throws(SiteField.Fault) -> String? {
            hokm[name].value == "" ? nil : try hokm[name].userID()
        }
        // All users whose tokens name no pool share the pool with the empty name.
        user.pool = try group("pool") ?? ""
        user.party = try group("party")
        user.rating = try hokm["rating"].read("a number from -\(ratingMax) to \(ratingMax)") { _ in
            hokm["rating"].decimal.flatMap {
                abs($0) <= Double(ratingMax) ? Int($0.rounded()) : nil
            }
        }
        user.poolSettings = try settings(in: hokm)
        user.avoided = try avoided(hokm["avoid"])
        let entry = try hokm["entry"].read(SiteID.form) {
            $0.text.flatMap { SiteID.isValid($0) ? $0 : nil }
        }
        guard let entry else { return }
        guard secondsLeft <= PoolEntry.secondsMax else {
            throw SiteField.Fault("hokm.entry needs an exp of less than 7 days from now")
        }
        user.entry = PoolEntry(id: entry, secondsLeft: secondsLeft)
    }

    private static func settings(in hokm: SiteField) throws(SiteField.Fault) -> PoolSettings {
        var settings = PoolSettings()
        try hokm.readOptions(into: &settings.options)
        settings.forfeits = try hokm["on_absence"].choice() == MatchOrder.Absence.forfeit
        settings.allowsWatchers = try hokm["watchers"].flag() ?? true
        settings.allowsBots = try hokm["bots"].flag() ?? true
        settings.ratingDifferenceMax =
            try hokm["max_rating_difference"].number(in: 0...2 * ratingMax).map { UInt32($0) }
        settings.terms = try hokm.terms(with: settings.options)
        return settings
    }

    private static func avoided(_ field: SiteField) throws(SiteField.Fault) -> [UInt64] {
        try field.read("a list of at most \(SignedUser.avoidedMax) user IDs") { value in
            guard let list = value.array, list.count <= SignedUser.avoidedMax else { return nil }
            let users = list.compactMap(\.userID)
            return users.count == list.count ? users.map(Revocations.digest) : nil
        } ?? []
    }
}
