internal import Logging

/// The fields of an action in the log and in the audit log.
extension ScalerAction {
    var fields: ScalerPorts.Fields {
        [("action", "\(id)"), ("attempt", "\(attempt)"), ("reason", reason)]
            + (version.map { [("version", $0)] } ?? [])
    }

    var metadata: Logger.Metadata {
        Logger.Metadata(fields.map { ($0.key, "\($0.value)") }) { first, _ in first }
    }
}
