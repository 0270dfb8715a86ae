public import Core

// All options as bytes. `TableIdentity` stores neither `isHosted` nor `hasStandIn`.
extension TableOptions {
    public func encodeWhole(into writer: inout WireWriter) {
        writer.count(target)
        writer.count(turnSeconds)
        writer.count(botsAfterSeconds.map { $0 + 1 } ?? 0)
        writer.flags([isPublic, isHosted, hasStandIn])
        writer.byte(houseRules.rawValue)
    }

    public init(whole reader: inout WireReader) throws(WireError) {
        self.init()
        target = try reader.count(max: Self.targetRange.upperBound)
        guard Self.targetRange.contains(target) else { throw .badValue }
        turnSeconds = try reader.count(max: Self.turnSecondsRange.upperBound)
        let botsAfter = try reader.count(max: Self.botsAfterSecondsRange.upperBound + 1)
        botsAfterSeconds = botsAfter == 0 ? nil : botsAfter - 1
        let flags = try reader.flags(count: 3)
        isPublic = flags[0]
        isHosted = flags[1]
        hasStandIn = flags[2]
        guard let rules = HouseRules(rawValue: try reader.byte()) else { throw .badValue }
        houseRules = rules
    }
}
