internal import JSON

/// A copy of the parameterized job that runs one server. A dispatch makes such a copy too, but can't
/// change where it is placed.
struct NomadJobCopy {
    private(set) var document: JSONValue

    /// How long a server may run on a client that Nomad can't reach. The scaler gives up a server that
    /// has really ended much earlier (`ScalerSettings.lostFor`).
    private static let disconnectedNanoseconds: Int64 = 3600 * 1_000_000_000

    /// Refuses a stopped job and unpermitted metadata, as a dispatch does.
    ///
    /// - Parameter response: the response with the parameterized job.
    init(_ response: EngineResponse, id: String, meta: JSONValue) throws(ProvisionerError) {
        document = try response.json()
        guard let parameters = document["ParameterizedJob"], !parameters.isNull,
            document["Stop"]?.bool != true, var groups = document["TaskGroups"]?.array
        else { throw response.invalid("has a job that is stopped or not parameterized") }
        let keys = ["MetaRequired", "MetaOptional"].flatMap { parameters[$0]?.array ?? [] }
            .compactMap(\.string)
        if let other = meta.members?.first(where: { !keys.contains($0.key) }) {
            throw .failed("nomad: unpermitted metadata: add \(other.key) to meta_optional")
        }
        var merged = JSONValue.object(document["Meta"]?.members ?? [])
        for key in keys { merged[key] = meta[key] ?? merged[key] ?? .string("") }
        // The scaler replaces a lost server, under a new name. Before 1.8, Nomad ignores this field
        // here, but refuses it in a job file.
        for index in groups.indices where groups[index]["Disconnect"]?.members == nil {
            groups[index]["Disconnect"] = [
                "Replace": false, "LostAfter": .int(Self.disconnectedNanoseconds),
            ]
        }
        document["ID"] = .string(id)
        document["Name"] = .string(id)
        document["Meta"] = merged
        document["TaskGroups"] = .array(groups)
        document["ParameterizedJob"] = .null
    }

    /// Makes Nomad choose one of these clients only if the job fits on no other. An affinity of this
    /// weight outweighs any score of bin packing.
    mutating func avoid(_ clients: [String]) {
        guard !clients.isEmpty else { return }
        let affinity: JSONValue = [
            "LTarget": "${node.unique.id}", "Operand": "set_contains_any",
            "RTarget": .string(clients.joined(separator: ",")), "Weight": -100,
        ]
        document["Affinities"] = .array((document["Affinities"]?.array ?? []) + [affinity])
    }
}
