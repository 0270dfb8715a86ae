/// The kinds of faults of one run, each with its relative frequency.
package struct FaultMix<Kind> {
    private var entries: [(kind: Kind, weight: Int)] = []
    private var totalWeight: Int = 0

    /// A mix in which all these kinds are equally frequent.
    package init(_ kinds: [Kind] = []) {
        for kind in kinds { add(kind, weight: 1) }
    }

    package var isEmpty: Bool { totalWeight == 0 }

    package mutating func add(_ kind: Kind, weight: Int) {
        precondition(weight >= 0, "a weight must not be negative")
        entries.append((kind, weight))
        totalWeight += weight
    }

    /// Adds a kind whose weight is multiplied by a random one of `factors`.
    ///
    /// A factor of 0 leaves the kind out of this run. With all kinds in every run, some would hide
    /// the bugs that others reveal (swarm testing: Groce et al., 2012).
    package mutating func add(
        _ kind: Kind, weight: Int = 1, timesOneOf factors: [Int],
        using generator: inout some RandomNumberGenerator
    ) {
        add(kind, weight: weight * (factors.randomElement(using: &generator) ?? 1))
    }

    /// Returns a random kind, or nil if the mix is empty.
    package func draw(using generator: inout some RandomNumberGenerator) -> Kind? {
        guard !isEmpty else { return nil }
        var rest = Int.random(in: 0..<totalWeight, using: &generator)
        return entries.first { entry in
            rest -= entry.weight
            return rest < 0
        }?.kind
    }
}
