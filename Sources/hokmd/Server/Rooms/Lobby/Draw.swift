internal import Core

/// Draws tables at random from the waiting sides of one pool.
///
/// The search adds a random side that fits all chosen ones, and takes it back if the table can't be
/// completed with it. So it finds a table if there is one, and prefers no side that fits: not even a
/// closer rating, which two friends could arrange.
///
/// For example, the ratings may differ by 100, and 1470, 1510, 1580, 1590 and 1620 wait beside 1500.
/// If the search adds 1470 to 1500, only 1510 is still in reach. It takes 1470 back, and adds the
/// three that fit.
struct Draw {
    private struct Search {
        /// The largest difference between two ratings at the table.
        let spread: Int
        /// Set if all sides must be of this region.
        var region: String?
        /// How many more sides the search may try.
        var steps = Draw.stepsMin
    }

    private let sides: [Pairing.Side]
    private let seats: Int
    private let ratings: [Int]
    /// The indices of the sides without a table, in the order of their ratings and then their indices.
    private var ladder: [Int]
    /// The number of those sides in each region.
    private var crowds: [String: Int] = [:]
    /// A search may use an eighth of these beyond `stepsMin`, which bounds the time of a draw. Only
    /// dozens of users who all avoid each other use them up, and the next draw tries other sides.
    private var spareSteps = 100_000

    /// Enough for a search that only ratings make difficult.
    private static let stepsMin = 64
    /// A region's users stay among themselves while this many sides wait there. Otherwise two
    /// friends could meet by choosing a quiet region.
    private static let crowdMin = 12
    private static let unrated = Int.min

    init(_ sides: [Pairing.Side], seats: Int) {
        let ratings = sides.map { $0.rating ?? Self.unrated }
        self.sides = sides
        self.seats = seats
        self.ratings = ratings
        ladder = sides.indices.sorted { (ratings[$0], $0) < (ratings[$1], $1) }
        for side in sides { crowds[side.first.region, default: 0] += 1 }
    }

    /// Draws a table with this side, and takes its sides out of the draw.
    ///
    /// - Parameter hasBots: whether the fullest possible table will do.
    mutating func take(
        around index: Int, spread: Int, hasBots: Bool,
        using generator: inout some RandomNumberGenerator
    ) -> Pairing.Table? {
        guard ladder[rung(of: index)...].first == index else { return nil }
        let region = sides[index].first.region
        var chosen = [index]
        if crowds[region, default: 0] >= Self.crowdMin {
            var search = Search(spread: spread, region: region)
            chosen = fill([index], &search, using: &generator)
        }
        if size(of: chosen) < seats {
            let spare = spareSteps / 8
            var search = Search(spread: spread, steps: Self.stepsMin + spare)
            chosen = fill([index], &search, using: &generator)
            spareSteps -= max(0, spare - search.steps)
        }
        guard hasBots || size(of: chosen) == seats else { return nil }
        for taken in chosen {
            ladder.remove(at: rung(of: taken))
            crowds[sides[taken].first.region]? -= 1
        }
        return Pairing.Table(sides: chosen.map { sides[$0] })
    }

    /// Returns the first full table that has the chosen sides, or else the fullest.
    private func fill(
        _ chosen: [Int], _ search: inout Search, using generator: inout some RandomNumberGenerator
    ) -> [Int] {
        let free = seats - size(of: chosen)
        guard free > 0 else { return chosen }
        // The candidates are the ladder's unrated sides, and its rungs from `low` to `high`.
        let unratedCount = firstRung { ratings[$0] > Self.unrated }
        let known = chosen.map { ratings[$0] }.filter { $0 != Self.unrated }
        let low = known.max().map { top in firstRung { ratings[$0] >= top - search.spread } }
        let high = known.min().map { bottom in firstRung { ratings[$0] > bottom + search.spread } }
        let skipped = (low ?? unratedCount) - unratedCount
        var untried = (high ?? ladder.count) - skipped
        // A Fisher-Yates shuffle that stores only its swaps, since most searches need one candidate.
        var swapped: [Int: Int] = [:]
        var fullest = chosen
        while untried > 0, search.steps > 0, size(of: fullest) < seats {
            untried -= 1
            search.steps -= 1
            let place = Int.random(in: 0...untried, using: &generator)
            let number = swapped.updateValue(swapped[untried] ?? untried, forKey: place) ?? place
            let index = ladder[number < unratedCount ? number : number + skipped]
            let side = sides[index]
            guard side.members.count <= free,
                search.region ?? side.first.region == side.first.region,
                chosen.allSatisfy({ $0 != index && sides[$0].mayMeet(side) })
            else { continue }
            let table = fill(chosen + [index], &search, using: &generator)
            if size(of: table) > size(of: fullest) { fullest = table }
        }
        return fullest
    }

    private func size(of chosen: [Int]) -> Int { chosen.reduce(0) { $0 + sides[$1].members.count } }

    private func rung(of index: Int) -> Int {
        firstRung { (ratings[$0], $0) >= (ratings[index], index) }
    }

    /// `isAbove` must hold for all sides from one rung on.
    private func firstRung(where isAbove: (Int) -> Bool) -> Int {
        ladder.suffix(fromFirst: isAbove).startIndex
    }
}
