/// Calculates the minimum number of instances for a load that is known in advance. There are enough
/// at every step, and each is launched exactly its start time before it is needed and removed right
/// after.
enum OptimalSchedule {
    /// - Parameter startTicks: the time from launch to readiness, in steps.
    static func instances(
        load: [Double], capacity: Double, limits: InstanceLimits, startTicks: Int
    ) -> [Int] {
        let needed = load.map {
            min(max(Int(($0 / capacity).rounded(.up)), limits.min), limits.max)
        }
        // For each step, find the largest need between it and one start time later. The loop runs
        // backwards. `ahead` holds the indices of the candidates, with the largest need first.
        var paid = needed
        var ahead: [Int] = []
        var first = 0
        for tick in needed.indices.reversed() {
            while ahead.count > first, needed[ahead[ahead.count - 1]] <= needed[tick] {
                ahead.removeLast()
            }
            ahead.append(tick)
            while ahead[first] > tick + startTicks { first += 1 }
            paid[tick] = needed[ahead[first]]
        }
        return paid
    }
}
