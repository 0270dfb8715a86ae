import YAML

extension PolicyDecoder {
    func schedule(_ node: YAMLNode) throws(YAMLError) -> Schedule {
        let entries = try node.mapping(allowedKeys: ["between", "cron", "duration", "timezone"])
        if let between = node["between"] {
            guard entries.count == 1 else {
                throw YAMLError(at: node.mark, "between allows no other key; its times are in UTC")
            }
            return try self.between(between)
        }
        let cronNode = try node.required("cron")
        let text = try cronNode.string()
        guard let cron = Cron(text: text) else {
            throw YAMLError(at: cronNode.mark, Cron.problem(in: text))
        }
        let durationNode = try node.required("duration")
        let duration = try durationNode.span(min: .seconds(60))
        guard duration <= Schedule.durationMax else {
            throw YAMLError(
                at: durationNode.mark, "\(duration.text) is above \(Schedule.durationMax.text)")
        }
        let name = try node["timezone"]?.string() ?? "UTC"
        return .cron(cron, duration: duration, zone: zones[name] ?? .utc)
    }

    private func between(_ node: YAMLNode) throws(YAMLError) -> Schedule {
        let ends = try node.sequence()
        guard ends.count == 2 else { throw node.expected("two times") }
        var moments: [Moment] = []
        for end in ends {
            guard let moment = Moment(text: try end.string()), moment.seconds % 60 == 0 else {
                throw end.expected("a whole minute in UTC such as 2027-07-18T18:00Z")
            }
            moments.append(moment)
        }
        guard moments[0] < moments[1] else {
            throw YAMLError(at: node.mark, "it ends before it begins")
        }
        return .between(moments[0], moments[1])
    }
}
