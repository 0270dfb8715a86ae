internal import Core
internal import Game
internal import Keys
internal import PlayerProtocol

/// Decides which of the matchmaker's users sit at one table.
///
/// Two users of a party become partners. A party never sits on both sides of a table, where its
/// members could help each other: a third member waits for a fourth, and plays at another table.
///
/// The side that has waited longest gets the closest ratings within its range. When it has waited
/// for `botsAfter`, any rating will do, and bots take the remaining seats. The pool's settings may limit both.
enum Pairing {
    /// A user, or two who must be partners.
    struct Side {
        let first: Matchmaker.Seeker
        var second: Matchmaker.Seeker?
        /// When the side began to look for other players.
        var since: Instant

        var size: Int { second == nil ? 1 : 2 }

        var rating: Int? {
            guard let own = first.user.rating, let other = second?.user.rating else {
                return first.user.rating ?? second?.user.rating
            }
            return own / 2 + other / 2
        }
    }

    struct Table {
        /// The side that has waited longest is the first.
        var sides: [Side]

        var region: String { sides[0].first.region }

        /// Draws the seats, and with them the partners of strangers.
        func seated(using generator: inout some RandomNumberGenerator)
            -> [(seeker: Matchmaker.Seeker, seat: Seat)]
        {
            var free = sides[0].first.user.poolSettings.options.seats.shuffled(using: &generator)
            var seated: [(seeker: Matchmaker.Seeker, seat: Seat)] = []
            for side in sides.filter({ $0.size == 2 }) + sides.filter({ $0.size == 1 }) {
                let seat = free.removeLast()
                seated.append((side.first, seat))
                guard let second = side.second else { continue }
                free.removeAll { $0 == seat.partner }
                seated.append((second, seat.partner))
            }
            return seated
        }
    }

    /// A name within a pool: that of a party or of a region.
    private struct Key: Hashable {
        let pool: String
        let settings: PoolSettings
        let name: String

        init(_ user: SignedUser, name: String) {
            pool = user.pool ?? ""
            settings = user.poolSettings
            self.name = name
        }
    }

    static let botsAfter = Duration.seconds(RoomSettings.quickBotsAfterSeconds)
    /// How long the member of a party waits for a partner before he looks for strangers.
    static let partnerWait = Duration.seconds(15)
    /// The difference in rating that is accepted at once, and its growth. They suit Elo's scale.
    private static let firstRange = 100
    private static let rangePerSecond = 50
    /// How many neighbours in rating a side considers. It bounds the time of a round.
    private static let candidatesMax = 16

    /// Returns the tables that can begin now, the one with the longest wait first.
    ///
    /// - Parameters:
    ///   - queue: in the order of the tickets.
    ///   - regions: those with free seats. Their users stay among themselves, and a party belongs
    ///     to the region of its first member.
    static func tables(of queue: [Matchmaker.Seeker], regions: Set<String>, now: Instant)
        -> [Table]
    {
        let groups = Dictionary(grouping: sides(of: queue).filter { $0.since <= now }) { side in
            Key(side.first.user, name: regions.contains(side.first.region) ? side.first.region : "")
        }
        return groups.values.flatMap { tables(of: $0, now: now) }
            .sorted { $0.sides[0].first.ticket < $1.sides[0].first.ticket }
    }

    private static func sides(of queue: [Matchmaker.Seeker]) -> [Side] {
        var sides: [Side] = []
        var incomplete: [Key: Int] = [:]
        for seeker in queue {
            // Only a table of four has partners.
            guard let party = seeker.user.party,
                seeker.user.poolSettings.options.houseRules.players == Seat.all.count
            else {
                sides.append(Side(first: seeker, since: seeker.since))
                continue
            }
            let key = Key(seeker.user, name: party)
            if let index = incomplete.removeValue(forKey: key) {
                sides[index].second = seeker
                sides[index].since = seeker.since
            } else {
                incomplete[key] = sides.count
                sides.append(Side(first: seeker, since: seeker.since + partnerWait))
            }
        }
        return sides
    }

    /// Forms the tables of one pool and region.
    private static func tables(of sides: [Side], now: Instant) -> [Table] {
        guard sides.count > 1 || now - sides[0].since >= botsAfter else { return [] }
        var ladder = Ladder(sides.map(\.rating))
        var tables: [Table] = []
        let settings = sides[0].first.user.poolSettings
        let widest = settings.ratingDifferenceMax.map(UInt.init) ?? .max
        for (index, side) in sides.enumerated() where ladder.contains(index) {
            let waited = now - side.since
            let isOverdue = waited >= botsAfter
            let range =
                isOverdue
                ? .max : UInt(firstRange + rangePerSecond * Int(waited.wholeMilliseconds) / 1_000)
            var chosen = [index]
            var free = settings.options.houseRules.players - side.size
            for other in ladder.neighbours(of: index, within: min(range, widest)).prefix(
                candidatesMax)
            {
                let party = sides[other].first.user.party
                guard sides[other].size <= free,
                    chosen.allSatisfy({ ladder.distance($0, other) <= widest }),
                    party == nil || !chosen.contains(where: { sides[$0].first.user.party == party })
                else { continue }
                chosen.append(other)
                free -= sides[other].size
                if free == 0 { break }
            }
            guard free == 0 || isOverdue && settings.allowsBots else { continue }
            for taken in chosen { ladder.remove(taken) }
            tables.append(Table(sides: chosen.map { sides[$0] }))
        }
        return tables
    }
}

/// The indices of an array of ratings, as a doubly linked list in the order of the ratings.
private struct Ladder {
    private let ratings: [Int]
    private var links: [(lower: Int?, higher: Int?)?]

    /// A missing rating counts as the median.
    init(_ stated: [Int?]) {
        let known = stated.compactMap(\.self).sorted()
        let ratings = stated.map { $0 ?? (known.isEmpty ? 0 : known[known.count / 2]) }
        let order = ratings.indices.sorted { (ratings[$0], $0) < (ratings[$1], $1) }
        self.ratings = ratings
        links = Array(repeating: (nil, nil), count: order.count)
        for (lower, higher) in zip(order, order.dropFirst()) {
            links[lower]?.higher = higher
            links[higher]?.lower = lower
        }
    }

    func contains(_ index: Int) -> Bool { links[index] != nil }

    mutating func remove(_ index: Int) {
        guard let (lower, higher) = links[index].take() else { return }
        if let lower { links[lower]?.higher = higher }
        if let higher { links[higher]?.lower = lower }
    }

    func distance(_ one: Int, _ other: Int) -> UInt {
        UInt(bitPattern: max(ratings[one], ratings[other]) &- min(ratings[one], ratings[other]))
    }

    /// The other indices whose ratings differ by at most `range`, the closest first.
    func neighbours(of index: Int, within range: UInt) -> some Sequence<Int> {
        func distance(_ other: Int) -> UInt { self.distance(index, other) }
        return sequence(state: (lower: links[index]?.lower, higher: links[index]?.higher)) { next in
            if let lower = next.lower, next.higher.map({ distance(lower) <= distance($0) }) ?? true
            {
                next.lower = links[lower]?.lower
                return distance(lower) <= range ? lower : nil
            }
            guard let higher = next.higher, distance(higher) <= range else { return nil }
            next.higher = links[higher]?.higher
            return higher
        }
    }
}
