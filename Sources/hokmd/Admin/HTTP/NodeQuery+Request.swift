internal import Link

extension NodeQuery {
    /// Reads a query's parameters from a request. Others are ignored, so that they do not make equal
    /// queries differ in the cache.
    init(_ topic: Topic, from request: AdminRequest) throws(AdminRequestError) {
        self.init(topic)
        for name in topic.parameterNames {
            guard let value = request.parameter(name), !value.isEmpty else { continue }
            guard value.utf8.count <= AdminLimits.parameterBytesMax else {
                throw .invalid("\(name) may have at most \(AdminLimits.parameterBytesMax) bytes")
            }
            parameters[name] = value
        }
        guard topic.parameterNames.contains("range") else { return }
        let ranges = topic == .nodeHistory ? ["live", "24h"] : ["live", "24h", "7d", "35d"]
        let range = parameters["range"] ?? "24h"
        guard ranges.contains(range) else {
            throw .invalid("range must be one of \(ranges.joined(separator: ", "))")
        }
        parameters["range"] = range
    }
}

extension NodeQuery.Topic {
    fileprivate var parameterNames: [String] {
        switch self {
        case .history: ["range", "minutes", "before"]
        case .nodeHistory: ["range"]
        case .events: ["range", "kind"]
        case .scaling: ["changes", "before", "limit"]
        case .costs: ["days"]
        case .policies, .switchPolicy, .rollout, .changeRollout, .audit: []
        }
    }
}
