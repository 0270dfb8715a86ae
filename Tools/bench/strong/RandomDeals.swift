// This file is compiled with the module `Game`, to give the judge its `WorldSampler`.
extension TableView {
    /// Equally likely deals that fit the cards that the viewer, who must be on turn, has seen.
    public func randomDeals(
        count: Int, using generator: inout some RandomNumberGenerator
    ) -> [InlineArray<4, CardSet>] {
        guard let turn, let situation = Situation(self, of: turn.seat) else { return [] }
        let sampler = WorldSampler(situation)
        return (0..<count).map { _ in sampler.sample(using: &generator).held }
    }
}
