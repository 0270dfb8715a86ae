/// The subnet of a task, and the kind of capacity that it runs on.
struct ECSPlacement: Equatable, Sendable {
    var subnet: String
    var isSpot: Bool

    static let spotProvider = "FARGATE_SPOT"

    /// The placements to try for one more server, the best first.
    ///
    /// The emptiest subnet comes first even if it has no Spot capacity, because rooms need a copy
    /// in another zone.
    static func candidates(beside others: [ECSPlacement], _ settings: ECSSettings) -> [ECSPlacement]
    {
        let spotCount = others.count(where: \.isSpot)
        let triesSpot = (spotCount + 1) * 100 <= (others.count + 1) * settings.spotPercent
        let kinds = triesSpot ? [true, false] : [false]
        func servers(in subnet: String) -> Int { others.count { $0.subnet == subnet } }
        return settings.subnets.sorted { servers(in: $0) < servers(in: $1) }.flatMap { subnet in
            kinds.map { ECSPlacement(subnet: subnet, isSpot: $0) }
        }
    }
}
